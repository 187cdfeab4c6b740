import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { homeText, openScreen, programOf } from '../open-screen.ts';
import { measureNeighbour, prepareBacklogWork } from '../steady/beside-backlog.ts';
import type { Case, Side } from './case.ts';

const filled = new WeakSet<Side>();

/** A case for Chasqui alone. Its backlog stays, so it must be the last case. */
export const besideDiagnosis: Case = {
  title: 'small sends beside a backlog',
  metrics: [
    { name: 'p99 at rest, ms' },
    { name: 'p99 with the UI and why, ms' },
    { name: 'their ratio (goal ≤ 5)' },
  ],
  async run(side, title, { seconds, backlog }) {
    const { address, directory } = side;
    if (address.client !== 'chasqui') {
      return [];
    }
    if (!filled.has(side)) {
      filled.add(side);
      const fill = await prepareBacklogWork(side, { kind: 'fill', messages: backlog });
      await fill();
    }

    const p99During = async (when: string, work: () => Promise<unknown>) => {
      const plan = { title: `${title}, ${when}`, seconds };
      return (await measureNeighbour(side, plan, work)).latency.percentiles().p99Ms!;
    };
    const atRest = await p99During('at rest', () => sleep(1_000 * seconds));

    const program = programOf(address.checkout);
    const login = { url: address.nodes[0]!, token: address.token, folder: directory };
    using screen = await openScreen(login, 'home', program);
    await screen.press('', homeText);
    const repeatWhy = async () => {
      const end = performance.now() + 1_000 * seconds;
      do {
        await runWhy(program, screen.environment);
      } while (performance.now() < end);
    };
    const withDiagnosis = await p99During('with the UI and why', repeatWhy);

    return [atRest, withDiagnosis, withDiagnosis / atRest];
  },
};

/** Runs `chasqui why`. Its exit code tells what it has found, so only missing output is a failure. */
function runWhy(program: string, env: NodeJS.ProcessEnv): Promise<void> {
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [program, 'why', '--table'], { env }, (error, output) =>
      error !== null && output === '' ? reject(error) : resolve(),
    );
  });
}
