import type { CopiedStore } from '../../../broker/admin/copy-store.ts';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import { fileTextOf } from '../../../proto/shared/text/text-file.ts';
import { bytesText, countText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { text as textOption } from '../option.ts';
import { text } from '../print/output-view.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { anyStoreOptions, nodeOptions, prepareStore } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { withoutPassword } from './redact-password.ts';

type Copied = CopiedStore & { readonly from: string; readonly to: string };

export const copy = defineCommand({
  name: 'storage copy',
  summary: 'Copy the data of a stopped node into an empty store, of any kind',
  details: [
    'The copy is read back and compared. Then start the node with --store and the new URL.',
    'The old store stays as it was. Once the node has served from one of the two stores, a start or a backup of the other is refused.',
    'No node starts on an interrupted copy. Run the command again to start over.',
  ].join('\n'),
  arguments: {},
  options: {
    ...anyStoreOptions,
    to: textOption('url', 'The store to copy to'),
    toFile: textOption(
      'file',
      'A file with the URL to copy to; a password in --to is visible to all users of this machine',
    ),
    acceptWeakDurability: nodeOptions.acceptWeakDurability,
  },
  examples: [
    'chasqui storage copy --to-file new-store.url',
    'chasqui storage copy --to sqlite:/mnt/new/chasqui.db',
  ],
  client: false,
  view: () => text(copiedText),
  async run({
    options: { to: typed, toFile, acceptWeakDurability, ...source },
    context,
  }): Promise<Copied> {
    const to = toFile === undefined ? typed : readUrl(toFile);
    if (to === undefined || (typed !== undefined && toFile !== undefined)) {
      throw usageError('Say where to: either --to URL or --to-file FILE.');
    }
    const { store: from, data } = await prepareStore(source, context.shell.env, to);
    const { copyStore, rememberCopy } = await import('../../../broker/admin/copy-store.ts');
    using progress = new ProgressLine(context);
    const onProgress = (done: number, of: number, rows: number) =>
      progress.show(done, of, countText(rows, 'row'));
    const options = { signal: context.signal, onProgress, acceptWeakDurability };
    const copied = await withStartErrors(copyStore(from, to, options));
    await rememberCopy(from, to, data);
    return { from: withoutPassword(from), to: withoutPassword(to), ...copied };
  },
});

function readUrl(file: string): string {
  try {
    return fileTextOf(readSmallFile(file)).trim();
  } catch (error) {
    throw usageError(`--to-file: ${(error as Error).message}`);
  }
}

function copiedText({ to, partitions, rows, bytes }: Copied): string {
  const what = `${countText(partitions, 'partition')}, ${countText(rows, 'row')}, ${bytesText(bytes)}`;
  return `Copied and compared: ${what}.\nStart the node with --store ${to}`;
}
