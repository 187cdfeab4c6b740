// The last check: the broker keeps an incident with its culprit, and reports it after the end.
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { Printed, type } from './on-call.ts';

/** The record that an incident must leave. */
export interface ExpectedRecord {
  readonly queue: string;
  /** A pattern for the cause, as the record sums it up. */
  readonly cause: string;
}

/**
 * Waits until `chasqui why --past` lists the incident, and no other queue. `time` is a pattern for
 * the word before its time.
 */
async function expectListed({ queue, cause }: ExpectedRecord, time: string): Promise<void> {
  const wanted = new RegExp(`^queue ${queue}: \\w+ (${time}) .*: ${cause}\\.$`, 'm');
  let listed = new Printed('');
  const isListed = async () => {
    listed = await type('why', '--past');
    const isAlone = listed.paragraphs.every(({ text }) => text.startsWith(`queue ${queue}: `));
    return isAlone && wanted.test(listed.text);
  };
  const options = { ...slowly, seen: () => listed.text };
  await waitUntil(`chasqui why --past says only ${wanted}`, isListed, options);
}

export const expectRecorded = (past: ExpectedRecord): Promise<void> => expectListed(past, 'since');

export async function expectEnded(past: ExpectedRecord): Promise<void> {
  await expectListed(past, 'from|at');
  const why = await type('queue', 'why', past.queue);
  why.says(new RegExp(`^\\d+ ready, .*\n +It was \\w+ (from|at) .*: ${past.cause}\\.$`, 'm'));
}
