// Graphile Worker, a job queue that is a library on PostgreSQL.
import type { WorkerPlan } from '../rivals/rival.ts';
import { type Program, postgres } from './sides.ts';

/** The part of the package that the benchmark uses. */
interface Library {
  Logger: new (createLog: () => () => void) => object;
  makeWorkerUtils(options: object): Promise<{
    migrate(): Promise<void>;
    addJob(task: string, payload: unknown): Promise<unknown>;
    addJobs(jobs: { identifier: string; payload: unknown }[]): Promise<unknown>;
    release(): Promise<void>;
  }>;
  run(options: object): Promise<{ stop(): Promise<void> }>;
}

export const graphilePackage = 'graphile-worker';

/** The options with which its manual measures the highest throughput. */
const batching = { localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };

/** Returns the library with and without batching, or nothing if it is not installed. */
export async function loadGraphileWorker(): Promise<Program[]> {
  let library: Library;
  try {
    library = await import(graphilePackage);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_MODULE_NOT_FOUND') {
      return [];
    }
    throw error;
  }
  return [
    programOf(library, 'Graphile Worker', {}, 0.25),
    programOf(library, 'Graphile Worker with batching', batching, 1),
  ];
}

function programOf(library: Library, name: string, worker: object, backlogShare: number): Program {
  return {
    name,
    kind: 'library',
    stores: [postgres],
    async start(stack, database) {
      const options = {
        connectionString: database!.url,
        logger: new library.Logger(() => () => {}),
        noHandleSignals: true,
        preset: { worker },
      };
      const producer = await library.makeWorkerUtils(options);
      stack.defer(() => producer.release());
      await producer.migrate();

      const work = async (task: string, { concurrency, handle }: WorkerPlan) => {
        const taskList = { [task]: () => void handle() };
        const runner = await library.run({ ...options, concurrency, taskList, crontab: '' });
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
