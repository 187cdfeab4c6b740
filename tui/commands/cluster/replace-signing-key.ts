import type { KeyReplacement } from '../../client/client.ts';
import { countText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { confirmFlag } from '../confirm.ts';
import { text, withCommandHints } from '../print/output-view.ts';

export const replaceKey = defineCommand({
  name: 'cluster replace-key',
  summary: 'Replace the key that signs tokens; for admins',
  details: [
    'Do this when a backup or a store has leaked, because it contains the key. It works on a single node too.',
    'Everybody is logged out at once, including you. All SQS keys and tokens for programs are revoked, except those created with --short. Passwords stay valid.',
  ].join('\n'),
  arguments: {},
  options: { yes: confirmFlag },
  examples: ['chasqui cluster replace-key', 'chasqui cluster replace-key --yes --json'],
  client: true,
  needs: () => ({ action: 'manageNodes' }),
  question: () =>
    'Replace the signing key? Everybody is logged out, and all tokens are revoked except short ones.',
  view: () => withCommandHints(text(replacementText)),
  async run({ context }) {
    await context.confirm();
    return (await context.client()).replaceSigningKey(context.call);
  },
});

function replacementText({
  endedSessions,
  endedTokens,
  olderTokens,
  keptTokens,
}: KeyReplacement): string {
  const list = (title: string, tokens: KeyReplacement['endedTokens']) =>
    tokens.length === 0
      ? []
      : [title, ...tokens.map(({ id, username, name }) => `  ${name} of ${username} (${id})`)];
  return [
    `The signing key is replaced. ${countText(endedSessions, 'session')} ended, yours too: log in again with chasqui login.`,
    ...list(
      'These tokens are revoked, with their SQS keys. Their users make new ones with chasqui token create:',
      endedTokens,
    ),
    ...list(
      'These older tokens stay listed, but are revoked unless they begin with cq_:',
      olderTokens,
    ),
    `Still valid: passwords and ${countText(keptTokens.length, 'short token')}.`,
  ].join('\n');
}
