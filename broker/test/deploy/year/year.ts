import { runCommands } from '../../readme/run-commands.ts';
import { commandsOf, installing } from '../follow-guide.ts';
import type { Laptop } from '../with-servers.ts';
import type { Ledger } from './ledger.ts';

/** The operator's laptop, and the record of the messages that the cluster has confirmed. */
export interface Year {
  readonly laptop: Laptop;
  readonly ledger: Ledger;
}

/** Follows a section of the guide. Each run of provision.sh is passed to `around`. */
export async function followAround(
  { shell }: Laptop,
  heading: string,
  around: (run: () => Promise<void>) => Promise<void>,
): Promise<void> {
  for (const command of commandsOf(heading)) {
    const run = () => runCommands(shell, [command], undefined, installing);
    await (command.command.includes('provision.sh') ? around(run) : run());
  }
}

/** Follows a section of the guide, and checks that no send fails meanwhile. */
export const followUnderLoad = ({ laptop, ledger }: Year, heading: string): Promise<void> =>
  followAround(laptop, heading, (run) => ledger.sendDuring(run));
