import type { AlteredUser, UserPatch } from '../../client/client.ts';
import { type AnyCommand, defineCommand } from '../command.ts';
import { one } from '../option.ts';
import { text } from '../print/view.ts';

interface Alteration {
  readonly verb: string;
  readonly summary: string;
  readonly details?: string;
  readonly patch: UserPatch;
  readonly done: string | ((user: AlteredUser) => string);
}

/** Defines a command that applies a fixed change to a user. */
export const alteration = ({ verb, patch, done, ...told }: Alteration): AnyCommand =>
  defineCommand({
    name: `user ${verb}`,
    ...told,
    arguments: { username: one('Name of the user', 'user') },
    options: {},
    examples: [`chasqui user ${verb} ana`],
    client: true,
    view: () => text((user: AlteredUser) => `${user.username} ${typeof done === 'string' ? done : done(user)}.`),
    async run({ args: { username }, context: { client, call } }) {
      return (await client()).users.update(username, patch, call);
    },
  });
