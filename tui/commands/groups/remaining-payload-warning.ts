import { durationText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';

/**
 * Says what remains of deleted messages, and for how long. A subscription shares its messages with
 * their topics, so it deletes no payload at all. A queue leaves nothing readable.
 */
export async function warnRetainedPayloads(
  kind: 'queue' | 'subscription' | 'topic',
  context: CommandContext,
): Promise<void> {
  if (kind === 'queue') {
    return;
  }
  // The deletion has succeeded, so a failure here must not fail the command.
  const settings = await (await context.client())
    .clusterSettings(context.call)
    .catch(() => undefined);
  const time = settings?.historyMs
    ? `for up to ${durationText(settings.historyMs)}`
    : 'until that is trimmed';
  const sentences = {
    subscription: `Deleted payloads stay readable in their topics, and in the history ${time}.`,
    topic: `Deleted payloads stay readable in subscriptions that hold them, and in the history ${time}.`,
  };
  // The screen has one line for the whole result.
  const short =
    kind === 'subscription' ? 'Payloads stay in their topics.' : `Payloads stay readable ${time}.`;
  context.note(context.screen ? short : sentences[kind]);
}
