import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CoalescedTask } from '../coalesced-task.ts';
import type { Clock } from '../time/clock.ts';
import { EventLog, type NodeEvent } from './event-log.ts';

const dayMs = 24 * 3_600_000;

/**
 * Opens an event log that keeps the last day across restarts, in a file of the data directory. The
 * file is a convenience: the node also works if it is damaged or cannot be written. `eventsSaved`
 * waits for the last write.
 */
export async function openEventLog(
  { node, data }: { readonly node: string; readonly data: string },
  clock: Pick<Clock, 'now'>,
  onEvent: (event: NodeEvent) => void,
): Promise<{ readonly events: EventLog; eventsSaved(): Promise<void> }> {
  const file = join(data, 'events.json');
  const saving = new CoalescedTask(async () => {
    await writeFile(`${file}.new`, JSON.stringify(events.since().events), { mode: 0o600 });
    await rename(`${file}.new`, file);
  });
  let saved = Promise.resolve();
  const events: EventLog = new EventLog(node, clock, (event) => {
    onEvent(event);
    saved = saving.run().catch(() => {});
  });
  const stored: unknown = await readFile(file, 'utf8')
    .then(JSON.parse)
    .catch(() => []);
  if (Array.isArray(stored)) {
    events.restore(
      stored.filter((event) => isEvent(event) && Math.abs(clock.now() - event.at) < dayMs),
    );
  }
  return { events, eventsSaved: () => saved };
}

function isEvent(event: Partial<NodeEvent> | null): event is NodeEvent {
  const { id, at, node, code, level, text, facts } = event ?? {};
  const hasFacts =
    facts instanceof Object &&
    Object.values(facts).every((fact) => ['string', 'number'].includes(typeof fact));
  return (
    hasFacts &&
    typeof at === 'number' &&
    [id, node, code, level, text].every((field) => typeof field === 'string')
  );
}
