import { allPages } from './lists/all-pages.ts';
import type { Screen } from './screen.ts';

/** Throws if the node would refuse to delete the topic. If that is not certain, the node decides later. */
export async function refuseIfSubscribed({ client }: Screen, topic: string, signal: AbortSignal): Promise<void> {
  const all = await allPages('subscriptions', (page) => client.subscriptions.list(page, { signal }));
  const reader = all.find(({ filter }) => filter.split('/', 1)[0] === topic);
  if (reader === undefined) return;
  // A subscription whose owner may not read the topic is deleted with it.
  const query = { username: reader.owner, action: 'browse', name: reader.filter } as const;
  const access = await client.grants.explain(query, { signal }).catch(() => undefined);
  const wayOut = 'Delete it first: press 3, then d. :topic purge deletes only the messages.';
  if (access?.decisions.some(({ allowed }) => allowed))
    throw new Error(`The subscription ${reader.name} reads ${topic}. ${wayOut}`);
}
