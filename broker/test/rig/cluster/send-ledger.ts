// A load that keeps a ledger of its confirmed messages, for tests of a database's outages.

import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../../../../tui/client/client.ts';
import type { ServeProcess } from '../databases/database-nodes.ts';
import { slowly, waitUntil } from '../wait-until.ts';

/** Connects a client that outlasts each outage of a test. */
export const patientClient = (nodes: string | string[], token: string) =>
  connect({ nodes, token, timeoutMs: slowly.deadlineMs, onOutage() {} });

/** Sends from several lanes, so that an outage cuts a commit. `end` resolves with the payloads. */
export function keepSending(chasqui: Chasqui) {
  const confirmed: string[] = [];
  let isOver = false;
  const lane = async (number: number) => {
    for (let count = 0; !isOver; count++) {
      await chasqui.queue('jobs').send({ payload: `${number}-${count}` });
      confirmed.push(`${number}-${count}`);
    }
  };
  const lanes = Promise.all([0, 1, 2, 3].map(lane));
  lanes.catch(() => {}); // A failed test closes the client, which must not hide the first error.
  /** Waits for further confirmations. Fails if one of `nodes` ends first. */
  const progress = async (deadlineMs = slowly.deadlineMs, nodes: readonly ServeProcess[] = []) => {
    const goal = confirmed.length + 50;
    const findEnded = () => nodes.find(({ runs }) => !runs);
    const isOver = () => confirmed.length >= goal || findEnded() !== undefined;
    await waitUntil('sends are confirmed', isOver, { deadlineMs });
    assert.is(findEnded()?.process.err(), undefined, findEnded()?.process.err());
  };
  const end = async () => {
    isOver = true;
    await lanes;
    return confirmed.sort();
  };
  return { progress, end };
}

/**
 * Empties the queue. A node that pauses may lose a receive, whose messages return after their
 * lease.
 */
export async function receiveAll(chasqui: Chasqui): Promise<string[]> {
  const jobs = chasqui.queue('jobs');
  const payloadsById = new Map<string, string>();
  const isEmptied = async () => {
    const messages = await jobs.receiveBatch({ max: 500 });
    for (const message of messages) {
      payloadsById.set(message.id, String(message.json()));
    }
    await Promise.all(messages.map((message) => message.ack()));

    const { accepted, acked } = (await jobs.info()).counts;
    return accepted === acked;
  };

  await waitUntil('all messages are acked', isEmptied, slowly);
  return [...payloadsById.values()].sort();
}
