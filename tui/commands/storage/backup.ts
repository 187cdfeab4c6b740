import type { WrittenBackup } from '../../../broker/admin/back-up-store.ts';
import { bytesText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { one } from '../option.ts';
import { text } from '../print/output-view.ts';
import { ProgressLine } from '../print/progress-line.ts';
import { locateStore, storeOptions } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { withoutPassword } from './redact-password.ts';
import { backupFile } from './resolve-backup-path.ts';

type BackedUp = WrittenBackup & { readonly store: string; readonly file: string };

export const backup = defineCommand({
  name: 'storage backup',
  summary: 'Back up a node to a file, also while it runs',
  details: [
    'The backup is an SQLite file, also for PostgreSQL, MySQL and MariaDB.',
    'No node starts on the file itself: use chasqui storage restore. A cluster needs a backup of each node.',
    'The file contains keys and password hashes: keep it secret.',
    'The store grows during the backup, which stops before a disk runs low. With SQLite, a node that restarts after a crash cancels the backup.',
  ].join('\n'),
  arguments: { file: one('The backup file to create') },
  options: storeOptions,
  examples: [
    'chasqui storage backup /mnt/backup/chasqui.db',
    'chasqui storage backup --data /var/lib/chasqui today.db',
  ],
  client: false,
  view: () => text(backedUpText),
  async run({ args, options, context }): Promise<BackedUp> {
    const { data, store } = await locateStore(options, context.shell.env);
    const { refuseOutdatedStore } = await import('../../../broker/admin/open-stopped-store.ts');
    await withStartErrors(refuseOutdatedStore(store, data));
    const file = backupFile(args.file);
    const { backUpStore } = await import('../../../broker/admin/back-up-store.ts');
    using progress = new ProgressLine(context);
    const onProgress = (done: number, of: number) => progress.show(done, of, file);
    const written = await withStartErrors(
      backUpStore(store, file, { signal: context.signal, onProgress }, new Date()),
    );
    if (written.warning !== undefined) {
      progress.clear();
      context.note(written.warning);
    }
    return { store: withoutPassword(store), file, ...written };
  },
});

function backedUpText({ store, file, bytes, warning }: BackedUp): string {
  const contents =
    warning === undefined
      ? `everything that ${store} had confirmed`
      : `the contents that the read-only server ${store} had`;
  return `${file} has ${contents} when the backup started, ${bytesText(bytes)}.`;
}
