import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PollFetch } from '../data-poller.ts';
import type { Screen } from '../screen.ts';
import { MessageLoader } from './message-loader.ts';

const total = 400;

/** Counts the rows of one fetch, during which the list comes to want another number of them. */
async function countFetchedRows(wantedAtStart: number, wantedLater: number): Promise<number> {
  const fetches: PollFetch<unknown[]>[] = [];
  const read = (_key: string, fetch: PollFetch<unknown[]>) => {
    fetches.push(fetch);
    return { value: undefined };
  };
  const loader = new MessageLoader({ read, redraw: () => {} } as unknown as Screen);
  const page = async ({ limit, cursor = '0' }: { limit: number; cursor?: string }) => {
    const start = Number(cursor);
    const end = Math.min(start + limit, total);
    const messages = Array.from({ length: end - start }, (_, n) => ({
      id: `1-${start + n}`,
      payload: n,
    }));
    return { messages: messages as never[], ...(end < total && { cursor: String(end) }) };
  };
  const request = { key: 'queue orders ready', search: '', total, page };

  loader.read({ ...request, wanted: wantedAtStart });
  const rows = fetches[0]!({ signal: new AbortController().signal, timeoutMs: 1_000 });
  loader.read({ ...request, wanted: wantedLater });
  return (await rows).length;
}

test('a running fetch loads more rows if the cursor moves down', async () => {
  assert.is(await countFetchedRows(50, 50), 50);
  assert.is(await countFetchedRows(50, 90), 100);
  assert.is(await countFetchedRows(50, Infinity), total);
});

test('a running fetch loads all its rows if the cursor moves up', async () => {
  assert.is(await countFetchedRows(300, 50), 300);
});

test.run();
