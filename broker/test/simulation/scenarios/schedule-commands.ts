import type { CommandRule } from '../../replication/scenario.ts';
import { scheduledPayload } from '../models/naive-schedules.ts';
import type { Simulation } from '../simulation.ts';

/**
 * The commands of cluster scenarios about schedules. A schedule has the name of its queue, which is
 * in partition 1.
 */
export function scheduleCommands(
  simulation: () => Simulation,
  trace: (line: string) => void,
): CommandRule[] {
  const node = (name = '') => simulation().nodes.get(name)!;
  const logOf = (name?: string) => node(name).runtime!.runner(1)!.log;
  const hasOpenRun = (name?: string) =>
    logOf(name)
      .suffix()
      .some(({ entry }) => entry.message?.run);
  const create = async (queue = '', name?: string) => {
    const message = {
      payload: Buffer.from(scheduledPayload + queue),
      contentType: 'text/plain',
      headers: [],
      key: '',
    };
    const schedule = { queue, cron: '* * * * * *', message };
    const created = node(name).call(({ schedules }) =>
      schedules.create(simulation().world.actor, queue, schedule),
    );
    await simulation().wait('a response', created);
  };
  const pause = async (queue = '', name?: string) => {
    const paused = node(name).call(({ schedules }) =>
      schedules.update(simulation().world.actor, queue, { paused: true }),
    );
    const { id, sent, skipped } = (await simulation().wait('a response', paused))!;
    const { dueTimes } = simulation().models.get(1)!.schedules.standing.get(id)!;
    const seconds = (dueTimes.at(-1)! - dueTimes[0]!) / 1_000 + 1;
    trace(`${queue} was due in ${seconds} seconds: ${sent} sent, ${skipped} skipped`);
  };
  const isStored = (name?: string) =>
    hasOpenRun(name) &&
    [...simulation().nodes.values()].every(({ disk }) => disk.log(1).length >= logOf(name).logEnd);
  return [
    { pattern: 'schedule QUEUE every second through NODE', run: create },
    { pattern: 'pause the schedule of QUEUE through NODE', run: pause },
    {
      pattern: 'wait until NODE appends a run',
      run: (name) => simulation().pass('a run', () => hasOpenRun(name)),
    },
    {
      pattern: 'wait until every copy has stored the run of NODE',
      run: (name) => simulation().pass('a stored run', () => isStored(name)),
    },
  ];
}
