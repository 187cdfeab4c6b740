// Graphile Worker, a job queue that is a library on PostgreSQL.
import { Logger, makeWorkerUtils, run } from 'graphile-worker';
import type { WorkerPlan } from '../rivals/rival.ts';
import { type Program, postgres } from './compared-programs.ts';

/** The options with which its manual measures the highest throughput. */
const batching = { localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };

export const graphileWorkers = [
  programOf('Graphile Worker', {}, 0.25),
  programOf('Graphile Worker with batching', batching, 1),
];

function programOf(name: string, worker: object, backlogShare: number): Program {
  return {
    name,
    kind: 'library',
    stores: [postgres],
    async start(stack, database) {
      const options = {
        connectionString: database!.url,
        logger: new Logger(() => () => {}),
        noHandleSignals: true,
        preset: { worker },
      };
      const producer = await makeWorkerUtils(options);
      stack.defer(() => producer.release());
      await producer.migrate();

      const work = async (task: string, { concurrency, handle }: WorkerPlan) => {
        const taskList = { [task]: () => void handle() };
        const runner = await run({ ...options, concurrency, taskList, crontab: '' });
        return () => runner.stop();
      };
      return {
        open: async (task) => ({
          send: (text) => producer.addJob(task, { text }),
          fill: (text, count) =>
            producer.addJobs(Array(count).fill({ identifier: task, payload: { text } })),
          work: (plan) => work(task, plan),
          backlogShare,
        }),
        // The library caches no jobs. Its queries need statistics of the full table.
        restart: async () => void (await database!.server.ask(database!.name, 'analyze')),
      };
    },
  };
}
