import type { RestoredStore } from '../../../broker/offline/backups.ts';
import { bytesText } from '../../text/numbers.ts';
import { defineCommand } from '../command.ts';
import { one } from '../option.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { details, text } from '../print/view.ts';
import { locateStore, storeOptions } from '../serve/node-options.ts';
import { unlessRefused } from '../serve/run-node.ts';
import { backupFile } from './backup-file.ts';

type Restored = RestoredStore & { readonly store: string; readonly file: string };

export const restore = defineCommand({
  name: 'storage restore',
  summary: 'Replace the store of a stopped node with a backup',
  details: [
    'The old store is kept under another name. Delete it when you no longer need it.',
    'In a running cluster, the node then fetches what the backup lacks. To restore a whole cluster, run chasqui cluster recover next.',
  ].join('\n'),
  arguments: { file: one('A file from chasqui storage backup') },
  options: storeOptions,
  examples: [
    'chasqui storage restore today.db',
    'chasqui storage restore --data /var/lib/chasqui /mnt/backup/chasqui.db',
  ],
  client: false,
  view: () => text(restoredText),
  async run({ args, options, context }): Promise<Restored> {
    const { data, store } = await locateStore(options, context.shell.env);
    const file = backupFile(args.file);
    const { restoreStore } = await import('../../../broker/offline/backups.ts');
    using progress = new ProgressLine(context);
    const onProgress = (done: number, of: number) => progress.show(done, of, file);
    const work = restoreStore(file, store, {
      data,
      now: new Date(),
      signal: context.signal,
      onProgress,
    });
    return { store, file, ...(await unlessRefused(work)) };
  },
});

function restoredText({ store, file, bytes, before }: Restored): string {
  return details([
    ['store', store],
    ['from', `${file}, ${bytesText(bytes)}`],
    ['before', before],
  ]);
}
