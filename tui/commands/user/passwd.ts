import { defineCommand } from '../command.ts';
import { flag, optional } from '../option.ts';
import { text } from '../print/view.ts';
import { passwordReader } from '../shell/read-password.ts';
import { countOfTokens } from './count-of-tokens.ts';

interface Changed {
  readonly username: string;
  /** Number of tokens that stay valid after you change your own password. */
  readonly keptTokens?: number;
  /** Number of tokens that an admin's reset revoked. */
  readonly endedTokens?: number;
}

export const passwd = defineCommand({
  name: 'user passwd',
  summary: 'Change your own password or, as an admin, reset that of another user',
  details: [
    'After a change your other sessions end, and your tokens for programs stay. After a reset all sessions and tokens of the user end.',
    'An admin needs no current password: press Enter, or give only the new one on stdin.',
  ].join('\n'),
  arguments: { username: optional('Whose; default your own', 'user') },
  options: {
    passwordStdin: flag(
      'Read the current and the new password from stdin, a line each; for another user only the new one',
    ),
  },
  examples: ['chasqui user passwd', 'chasqui user passwd ana'],
  client: true,
  view: () =>
    text(({ username, keptTokens, endedTokens = 0 }: Changed) =>
      keptTokens === undefined
        ? `Password of ${username} reset; all sessions and ${countOfTokens(endedTokens)} have ended.`
        : `Password of ${username} changed; other sessions have ended, ${countOfTokens(keptTokens)} for programs stay.`,
    ),
  async run({ args, options, context }): Promise<Changed> {
    const { users, tokens } = await context.client();
    const { username, admin } = await users.me(context.call);
    const reader = passwordReader(context, options.passwordStdin);
    if (args.username !== undefined && args.username !== username) {
      const password = await reader.readNew(`New password of ${args.username}`);
      return users.update(args.username, { password }, context.call);
    }
    const currentPassword = admin
      ? await reader.readOptional('Current password (an admin may leave it empty)')
      : await reader.read('Current password');
    const newPassword = await reader.readNew('New password');
    await users.changePassword({ ...(currentPassword ? { currentPassword } : {}), newPassword }, context.call);
    return { username, keptTokens: (await tokens.list(context.call)).length };
  },
});
