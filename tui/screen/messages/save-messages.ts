// Saves many messages to one file: the form, the background job and the report.
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { encodeSavedLine } from '../../operations/messages/message-file-format.ts';
import { commaCountText } from '../../text/number-text.ts';
import { errorText } from '../broker-connection.ts';
import { formField, openForm } from '../dialogs/form.ts';
import type { Screen } from '../screen.ts';
import type { BackgroundJob } from '../status-log-and-jobs.ts';
import {
  createSaveState,
  refuseWhileSaving,
  type SaveRecord,
  saveJobName,
} from './delete-after-save-guard.ts';
import type { SavableMessageSet } from './savable-message-sets.ts';
import { checkNewFile, writePrivateFile } from './write-private-file.ts';

/** The most messages in one file. Their ids stay in memory. */
const savedMax = 1_000_000;

const fileHint =
  'A new file that only you can read. To send it again, use the option --saved of chasqui queue send or chasqui topic publish.';

/** Asks for a file, and saves the messages of the queue, subscription or topic `source` to it. */
export function askToSave(screen: Screen, source: string, selection: SavableMessageSet): void {
  refuseWhileSaving(screen);
  openForm(screen, {
    title: `Save ${selection.title}`,
    fields: [formField('file', 'File', fileHint, { initial: suggestedName(source) })],
    submit: async ({ file = '' }, signal) => {
      const save: SaveRecord = { source, path: pathOf(file.trim()) };
      await checkNewFile(save.path);

      screen.keep(createSaveState).last = save;
      if (selection.isFetched) {
        saveInBackground(screen, save, selection);
      } else {
        await saveNow(screen, save, selection, signal);
      }
    },
  });
}

function suggestedName(source: string): string {
  const name = /\w[\w.-]*/.exec(source)?.[0] ?? 'messages';
  const time = new Date().toLocaleString('sv').replace(/[-:]/g, '').replace(' ', '-');
  return `${name}-${time}.ndjson`;
}

function pathOf(typed: string): string {
  if (typed === '' || typed.endsWith('/')) {
    throw new Error('Type the name of a file, such as orders.ndjson.');
  }
  return typed.startsWith('~/') ? resolve(homedir(), typed.slice(2)) : resolve(typed);
}

function saveInBackground(screen: Screen, save: SaveRecord, selection: SavableMessageSet): void {
  screen.activity.start(saveJobName, 0, async (job) => {
    const { signal } = job.stop;
    try {
      await saveNow(screen, save, selection, signal, job);
      return true;
    } catch (error) {
      const reason = signal.aborted ? 'You stopped the save.' : errorText(error);
      screen.activity.report('error', `Nothing was saved. ${reason}`);
      return false;
    }
  });
}

async function saveNow(
  screen: Screen,
  save: SaveRecord,
  selection: SavableMessageSet,
  signal: AbortSignal,
  job?: BackgroundJob,
): Promise<void> {
  const ids = new Set<string>();
  let deleted = 0;
  async function* chunks(): AsyncGenerator<string> {
    for await (const page of selection.pages(signal)) {
      const readable = page.filter(({ payloadDeleted }) => !payloadDeleted);
      deleted += page.length - readable.length;
      for (const { id } of page) {
        ids.add(id);
      }
      if (ids.size > savedMax) {
        throw new Error(
          `A file takes at most ${commaCountText(savedMax, 'message')}. Narrow the list with /.`,
        );
      }
      yield readable.map(encodeSavedLine).join('');

      if (job !== undefined) {
        const { total = 0 } = selection;
        job.progress = { done: ids.size, total: total < ids.size ? 0 : total };
      }
      screen.redraw();
    }
  }

  await writePrivateFile(save.path, chunks(), signal);
  save.ids = ids;

  const reasons = [
    deleted > 0 && commaCountText(deleted, 'deleted message'),
    selection.leftOut(ids),
  ];
  const leftOut = reasons.filter(Boolean).join(', and ') || undefined;
  // A message that left the list before its page was fetched cannot be counted.
  const none = selection.isFetched ? 'none that stayed in the list' : 'none';
  const text = `Saved ${commaCountText(ids.size - deleted, 'message')}, left out ${leftOut ?? none}: ${save.path}`;
  screen.activity.report(leftOut === undefined ? 'ok' : 'note', text);
}
