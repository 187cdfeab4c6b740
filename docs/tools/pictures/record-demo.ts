// The script of the README's picture. It follows the demo, makes its three repairs, and then kills
// a node.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type ViewName, views } from '../../../tui/commands/ui/view-names.ts';
import { pollUntil } from '../../../tui/commands/up/poll-until.ts';
import { type TmuxTerminal, withTmuxTerminal } from './tmux-terminal.ts';

export const main = join(import.meta.dirname, '../../../tui/main.js');
export const frameMs = 500;
const size = { columns: 120, rows: 40 };
const patienceMs = 180_000;

/**
 * Runs the demo on a new local cluster, and returns real frames with a caption each. The waits
 * between scenes are cut.
 */
export async function recordDemo(): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'chasqui-picture-'));
  process.env.CHASQUI_CONFIG_DIR = directory;
  const command = `"${process.execPath}" "${main}" up --nodes 3 --mqtt-port 0 --data "${directory}/data"; echo exit code $?; cat`;
  try {
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    return await withTmuxTerminal({ size, command, env }, async (terminal) => {
      try {
        await terminal.until(/queues/i, patienceMs);
        await using chasqui = await connect({ context: 'local' });
        return await play(terminal, chasqui);
      } finally {
        await terminal.press('C-c');
        await terminal.until(/exit code/);
      }
    });
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function play(terminal: TmuxTerminal, chasqui: Chasqui): Promise<string[]> {
  const frames: string[] = [];
  const film = async (seconds: number, caption: string): Promise<void> => {
    for (let ms = 0; ms < 1_000 * seconds; ms += frameMs) {
      await sleep(frameMs - ((Date.now() + 150) % frameMs));
      await terminal.until(/^(?!.*Loading …)/s);
      frames.push(
        `${await terminal.styled()}\u001b[0;1;7;36m${` ${caption}`.padEnd(size.columns)}\n`,
      );
    }
  };
  const show = (view: ViewName) => terminal.type(String(views.indexOf(view)));
  /** Waits for the next incident, which takes the cursor, and for the demo's fix. */
  const awaitCause = async (finding: RegExp): Promise<void> => {
    await terminal.until(finding, patienceMs);
    await terminal.until(/M redrives them/, patienceMs);
  };
  /** Presses the key of a repair, confirms its question, and waits until all is well. */
  const repair = async (key: string, caption: string): Promise<void> => {
    await terminal.type(key);
    // After an earlier repair, the first press only names the new incident.
    if (!(await terminal.until(/Enter confirm|Press . again/, patienceMs)).includes('confirm')) {
      await terminal.type(key);
    }
    await terminal.until(/Enter confirm/, patienceMs);
    await film(1, caption);
    await terminal.press('Enter');
    await terminal.until(/✔ Nothing needs attention/, patienceMs);
  };

  await terminal.type('T');
  await terminal.until(/demo\.thumbnails/, patienceMs);
  await sleep(6_000);
  await film(1.5, 'A healthy broker is quiet');
  await terminal.until(/! Late\b.*have customer.*P postpones its jobs/s, patienceMs);
  await film(2.5, 'Jobs are late, and Chasqui names the customer who floods the queue');
  await repair('P', 'P postpones that customer');
  await film(1, 'The other customers go first');
  await awaitCause(/15 dead letters\..*All 15 have currency JPY/s);
  await film(2.5, 'Orders fail, and Chasqui finds what they share');
  await repair('M', 'The bug is fixed, and M delivers the orders again');
  await awaitCause(/All 15 failed attempts were on mailer-3/);
  await film(2.5, 'Mails fail, and Chasqui names the unhealthy worker');
  await repair('M', 'The worker is repaired, and M delivers the mails again');
  await terminal.until(/That was all/, patienceMs);
  await show('cluster');
  await terminal.type('jzj');
  await terminal.until(/Kill it/);
  await film(1.5, 'Kill one of three nodes');
  await terminal.press('Enter');
  await until('the death of n2', async () =>
    (await chasqui.cluster()).nodes.some(({ live }) => !live),
  );
  await film(2.5, 'The other two take over');
  await sleep(8_000);
  await show('home');
  await terminal.until(/▸ ✖ n2 /, patienceMs);
  await film(1.5, 'Home names the node, and messages go on flowing');
  return frames;
}

/** Waits for a state of the broker. An error counts as "not yet". */
async function until(what: string, check: () => Promise<boolean>): Promise<void> {
  const isTrue = async () => (await check().catch(() => false)) || undefined;
  if (
    !(await pollUntil(isTrue, { deadlineMs: patienceMs, signal: new AbortController().signal }))
  ) {
    throw new Error(`Waited in vain for ${what}.`);
  }
}
