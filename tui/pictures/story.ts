// The story of the README's picture. It waits for the broker's state and the demo's own words, not for the screen's.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Chasqui, connect } from '../client/client.ts';
import { type ViewName, views } from '../commands/ui/views.ts';
import { pollUntil } from '../commands/up/poll-until.ts';
import { type TmuxTerminal, withTmuxTerminal } from './tmux-terminal.ts';

export const main = join(import.meta.dirname, '../main.js');
export const frameMs = 500;
const size = { columns: 120, rows: 40 };
const patienceMs = 180_000;

/** Runs the demo on a new local cluster, and returns real frames with a caption each. The waits between scenes are cut. */
export async function recordStory(): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'chasqui-picture-'));
  process.env.CHASQUI_CONFIG_DIR = folder;
  const command = `"${process.execPath}" "${main}" up --nodes 3 --mqtt-port 0 --data "${folder}/data"; echo exit code $?; cat`;
  try {
    const env = { CHASQUI_CONFIG_DIR: folder, LANG: 'C.UTF-8' };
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
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function play(terminal: TmuxTerminal, chasqui: Chasqui): Promise<string[]> {
  const frames: string[] = [];
  const film = async (seconds: number, caption: string): Promise<void> => {
    for (let ms = 0; ms < 1_000 * seconds; ms += frameMs) {
      await pause(frameMs - ((Date.now() + 150) % frameMs));
      await terminal.until(/^(?!.*Loading …)/s);
      frames.push(`${await terminal.styled()}\u001b[0;1;7;36m${` ${caption}`.padEnd(size.columns)}\n`);
    }
  };
  const show = (view: ViewName) => terminal.type(String(views.indexOf(view)));
  const selectCause = async (title: string): Promise<void> => {
    const isSelected = async () => new RegExp(`▸ [✖!] ${title}`).test(await terminal.screen());
    await show('home');
    await until(`the cause ${title}`, async () => {
      await pause(frameMs);
      if (await isSelected()) return true;
      await terminal.type(/ (\d+) of \1 ╯│/.test(await terminal.screen()) ? 'g' : 'j');
      return false;
    });
  };
  const payments = () => chasqui.queues.info('demo.payments');
  const retrying = async () => (await payments()).retrying!;

  await terminal.type('T');
  // The demo's first incident passes unseen, while the charts fill.
  await until('the first incident', async () => (await retrying()) > 0);
  await until('its end', async () => (await retrying()) === 0);
  await selectCause('amount is not valid');
  await terminal.until(/currency JPY/, patienceMs);
  await film(3.5, 'Home lists causes, and says what the failed messages share');
  await terminal.type('D');
  await terminal.until(/Dead letters of demo\.orders.*JPY/s);
  await film(2, 'D opens the dead letters of that cause');
  await terminal.type('E');
  await terminal.until(/Edit and resend/);
  await terminal.press('Up', 'End', 'Left', 'BSpace', 'BSpace', 'BSpace');
  await terminal.type('USD');
  await film(1.5, 'E corrects a message and sends it again');
  await terminal.press('Enter');
  await terminal.until(/Resent as/);
  await film(1.5, 'E corrects a message and sends it again');
  await show('home');
  await terminal.type('F');
  await terminal.until(/✖ mailer-3/, patienceMs);
  await film(3, 'F shows how messages flow, and marks a sick worker');
  await until('the second incident', async () => (await retrying()) >= 25);
  await selectCause('database is down');
  await film(3, 'A new cause: since when, its curve, and the key that repairs it');
  const { acked } = (await payments()).counts;
  await until('the repair', async () => (await payments()).counts.acked > acked + 5);
  await film(1, 'The database is back. R retries all messages now');
  await terminal.type('R');
  await film(2, 'The database is back. R retries all messages now');
  await until('a good verdict', async () => (await chasqui.queues.why('demo.payments'))[0]!.cause === 'keeping_up');
  await terminal.type(':queue demo.payments\r');
  await pause(3_000);
  await film(1.5, 'The queue has recovered');
  await show('cluster');
  await terminal.type('jzj');
  await terminal.until(/Kill it/);
  await film(1.5, 'Kill one of three nodes');
  await terminal.press('Enter');
  await until('the death of n2', async () => (await chasqui.cluster()).nodes.some(({ live }) => !live));
  await film(2.5, 'The other two take over');
  await pause(8_000);
  await show('home');
  await terminal.until(/▸ ✖ n2 /, patienceMs);
  await film(2, 'Home names the node, and messages go on flowing');
  return frames;
}

/** Waits for a state of the broker. An error counts as "not yet". */
async function until(what: string, check: () => Promise<boolean>): Promise<void> {
  const isTrue = async () => (await check().catch(() => false)) || undefined;
  if (!(await pollUntil(isTrue, { deadlineMs: patienceMs, signal: new AbortController().signal })))
    throw new Error(`Waited in vain for ${what}.`);
}
