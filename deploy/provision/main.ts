// The program behind deploy/provision.sh. It runs on the operator's laptop, and decides everything.
// The shell functions in server/ only report facts, install files and start services.
import { parseArgs } from 'node:util';
import { safeLines } from '../../tui/text/safe-text.ts';
import { applyChanges } from './apply-changes.ts';
import { backUp } from './backups/back-up.ts';
import { restoreSet } from './backups/restore.ts';
import { PreflightError, ProvisionError } from './errors.ts';
import { openCluster } from './inspect-cluster.ts';
import { provisionMachine } from './provision-prepared-machine.ts';
import { reportInterruption } from './report-stopped-services.ts';
import { closeConnections } from './ssh-connection-sharing.ts';
import { finalize, rollBack, upgrade } from './upgrade.ts';

interface Call {
  readonly listFile: string;
  readonly directory: string | undefined;
  readonly isYes: boolean;
}

interface Command {
  /** The arguments after the command's name. */
  readonly takes: string;
  readonly summary: string;
  run(call: Call): Promise<void>;
}

const commands: Readonly<Record<string, Command>> = {
  upgrade: {
    takes: '',
    summary: "Holds the feature level, and installs this laptop's release, one server at a time.",
    run: async ({ listFile }) => upgrade(await openCluster(listFile)),
  },
  rollback: {
    takes: '',
    summary: 'Goes back to the release and the settings from before the upgrade.',
    run: async ({ listFile }) => rollBack(await openCluster(listFile)),
  },
  finalize: {
    takes: '[--yes]',
    summary: 'Makes the upgrade final, and lets the feature level rise.',
    run: async ({ listFile, isYes }) => finalize(await openCluster(listFile), isYes),
  },
  backup: {
    takes: '[DIRECTORY]',
    summary: 'Backs all servers up into DIRECTORY, by default backups, and verifies the files.',
    run: ({ listFile, directory }) => backUp(listFile, directory),
  },
  restore: {
    takes: '[DIRECTORY] [--yes]',
    summary: 'Restores the newest backup in DIRECTORY, onto the same servers or fresh ones.',
    run: ({ listFile, directory, isYes }) => restoreSet(listFile, directory, isYes),
  },
};

const usage = [
  'usage: provision.sh --servers FILE',
  '         Makes Debian or Ubuntu servers match your files. FILE has one line for each server:',
  '         NAME USER@ADDRESS mariadb|sqlite|URL-FILE [zone=ZONE] [private=ADDRESS] [store-ca=FILE]',
  ...Object.entries(commands).flatMap(([name, { takes, summary }]) => [
    `       provision.sh --servers FILE ${name} ${takes}`.trimEnd(),
    `         ${summary}`,
  ]),
  '       provision.sh NAME ADDRESS [ZONE]',
  '         Copies settings, secret and certificate to a machine that has Chasqui in /opt/chasqui, and starts the service.',
].join('\n');

function readArguments() {
  try {
    return parseArgs({
      options: {
        servers: { type: 'string' },
        yes: { type: 'boolean', short: 'y', default: false },
        help: { type: 'boolean', short: 'h' },
      },
      allowPositionals: true,
    });
  } catch {
    throw new PreflightError(usage);
  }
}

async function main(): Promise<void> {
  const { values, positionals } = readArguments();
  const { servers: listFile, yes: isYes } = values;
  const [first, second, third] = positionals;

  if (values.help) {
    console.log(usage);
    return;
  }

  // A backup stops no service, and deletes its unfinished files before it ends.
  if (first !== 'backup') {
    reportInterruption();
  }

  if (listFile === undefined) {
    if (first === undefined || second === undefined || positionals.length > 3) {
      throw new PreflightError(usage);
    }
    provisionMachine(first, second, third || undefined);
    return;
  }

  if (first === undefined) {
    await applyChanges(await openCluster(listFile));
    return;
  }

  const command = Object.hasOwn(commands, first) ? commands[first] : undefined;
  const argumentsMax = command?.takes.includes('DIRECTORY') ? 2 : 1;
  if (command === undefined || positionals.length > argumentsMax) {
    throw new PreflightError(usage);
  }
  await command.run({ listFile, directory: second, isYes });
}

process.umask(0o077);
process.on('exit', closeConnections);
try {
  await main();
} catch (error) {
  if (!(error instanceof PreflightError || error instanceof ProvisionError)) {
    throw error;
  }
  console.error(safeLines(error.message));
  process.exitCode = error.exitCode;
}
