import type { TopicDeletion } from '../../client/client.ts';
import { countText } from '../../text/number-text.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import type { RemovalPlan } from '../resource-commands.ts';

/** Counts the subscriptions that `topic rm` would delete, and limits the deletion to them. */
export async function planDeletion(
  name: string,
  { withSubscriptions }: Readonly<Record<string, unknown>>,
  { client, call }: CommandContext,
): Promise<RemovalPlan | undefined> {
  const preview = await (await client()).topics.previewRemove(name, call);
  // Without the option, the node refuses to delete a topic that is in use.
  if (preview.isInUse && !withSubscriptions) {
    return undefined;
  }
  if (preview.refusal !== undefined) {
    throw new CommandError('forbidden', preview.refusal);
  }
  return {
    alsoDeleted: preview.subscriptions > 0 ? subscriptionsText(preview) : undefined,
    conditions: withSubscriptions ? { asOf: preview.asOf } : {},
  };
}

function subscriptionsText({ subscriptions, hidden, named }: TopicDeletion): string {
  const all = countText(subscriptions, 'subscription');
  if (hidden === subscriptions) {
    return `${all} that you may not see`;
  }

  const parts = named.map(({ name, owner, messages }) => {
    const content = messages === undefined ? 'its messages' : countText(messages, 'message');
    return `${name} of ${owner} with ${content}`;
  });
  const unnamed = subscriptions - hidden - named.length;
  if (unnamed > 0) {
    parts.push(`${unnamed} more`);
  }
  if (hidden > 0) {
    parts.push(`${hidden} that you may not see`);
  }
  return `${all} (${parts.join(', ')})`;
}
