import type { RestoredStore, RestoreStep } from '../../../broker/admin/restore-store.ts';
import { bytesText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { one } from '../option.ts';
import { details, text } from '../print/output-view.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { locateStore, storeOptions } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { withoutPassword } from './redact-password.ts';
import { backupFile } from './resolve-backup-path.ts';

type Restored = RestoredStore & { readonly store: string; readonly file: string };

const stepTexts: Readonly<Record<RestoreStep, string>> = {
  verifying: 'verifying the backup',
  saving: 'saving the old contents',
  restoring: 'restoring',
};

export const restore = defineCommand({
  name: 'storage restore',
  summary: 'Replace the store of a stopped node with a backup',
  details: [
    'The command first verifies the backup, and keeps the old contents as an SQLite file. Delete that file when you no longer need it.',
    'A database keeps its name. No node starts on an interrupted restore: run the command again.',
    'Then start the node. In a running cluster, it fetches what the backup lacks. To restore a whole cluster, restore and start all nodes, and run chasqui cluster recover.',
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
    const { restoreStore } = await import('../../../broker/admin/restore-store.ts');
    using progress = new ProgressLine(context);
    const onProgress = (done: number, of: number, step: RestoreStep) =>
      progress.show(done, of, stepTexts[step]);
    const onWarning = (sentence: string) => {
      progress.clear();
      context.note(sentence);
    };
    const work = restoreStore(file, store, {
      data,
      now: new Date(),
      signal: context.signal,
      onProgress,
      onWarning,
    });
    return { store: withoutPassword(store), file, ...(await withStartErrors(work)) };
  },
});

function restoredText({ store, file, bytes, before }: Restored): string {
  return details([
    ['store', store],
    ['from', `${file}, ${bytesText(bytes)}`],
    ['before', before],
  ]);
}
