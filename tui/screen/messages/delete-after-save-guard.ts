// Guards "save, then delete": a deletion waits for a running save, and its question names the
// messages that the last saved file lacks.
import { basename } from 'node:path';
import type { Matches } from '../../client/client.ts';
import type { FormValues } from '../../commands/command-form.ts';
import { commaCountText } from '../../text/number-text.ts';
import type { Screen } from '../screen.ts';
import { groupClient } from './message-model.ts';

export interface SaveRecord {
  /** The name of the queue, subscription or topic. */
  readonly source: string;
  readonly path: string;
  /** The ids in the file. Undefined unless the save has succeeded. */
  ids?: ReadonlySet<string>;
}

/** Creates the record of a login's last save, for `screen.keep`. */
export const createSaveState = (): { last?: SaveRecord } => ({});

/** The name of the background job that saves messages. */
export const saveJobName = 'save messages';

export function refuseWhileSaving({ activity }: Screen): void {
  if (activity.jobs.some(({ command }) => command === saveJobName)) {
    throw new Error('Messages are being saved. Wait for that, or stop it with Esc.');
  }
}

/**
 * The warning for a command that deletes from the source of the last save. Undefined if all is
 * saved.
 */
export async function unsavedWarning(
  screen: Screen,
  commandName: string,
  values: FormValues,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { last } = screen.keep(createSaveState);
  const [, noun, action] = /^(queue|sub|topic) (delete|purge|rm)$/.exec(commandName) ?? [];
  if (action === undefined || last === undefined || last.source !== (values.name ?? values.topic)) {
    return undefined;
  }

  const { ids: saved, path } = last;
  if (saved === undefined) {
    return 'Your last save did not finish, and wrote no file.';
  }
  if (action !== 'delete') {
    return `Your last save has ${commaCountText(saved.size, 'message')}. This deletes any others too.`;
  }

  const group = groupClient(screen, { noun: noun === 'sub' ? 'sub' : 'queue', name: last.source });
  const ids = await idsToDelete(group, values, signal);
  const unsaved = ids.filter((id) => !saved.has(id)).length;
  return unsaved === 0
    ? undefined
    : `This deletes ${commaCountText(unsaved, 'message')} that your last save lacks (${basename(path)}).`;
}

async function idsToDelete(
  group: ReturnType<typeof groupClient>,
  { id = '', search, state }: FormValues,
  signal: AbortSignal,
): Promise<string[]> {
  if (!search) {
    return id.match(/[^\s,]+/g) ?? [];
  }
  const { pages } = await group.countMatches(search, {
    state: (state || 'ready') as Matches['state'],
    signal,
  });
  return pages.flatMap(({ ids }) => ids);
}
