import type { VerifiedPartition } from '../../../broker/admin/verify-store.ts';
import { bytesText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { optional } from '../option.ts';
import { table, withCommandHints } from '../print/output-view.ts';
import { ProgressLine } from '../print/progress-line.ts';
import type { RefusedItem } from '../print/report-error.ts';
import { anyStoreOptions, prepareStore } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { backupFile } from './resolve-backup-path.ts';

type Verified = Omit<VerifiedPartition, 'damage'>;

export const verify = defineCommand({
  name: 'storage verify',
  summary: 'Check the store of a stopped node, or a backup, for damage',
  details:
    'The command checks every row, replays each log, and compares the result with the stored state. It changes nothing, so the directory may be read-only. Exit code 0: no damage. Exit code 3: some partitions are damaged. A cluster node fetches damaged replicas again when it starts.',
  arguments: { file: optional('A backup; default the store of the node') },
  options: anyStoreOptions,
  examples: ['chasqui storage verify --data /var/lib/chasqui', 'chasqui storage verify today.db'],
  client: false,
  view: () =>
    withCommandHints(
      table<Verified>('The store is empty.', [
        { title: 'PARTITION', align: 'right', cell: ({ partition }) => String(partition) },
        { title: 'ROWS', align: 'right', cell: ({ rows }) => String(rows) },
        { title: 'SIZE', align: 'right', cell: ({ bytes }) => bytesText(bytes) },
        {
          title: 'REPLAYED',
          align: 'right',
          cell: ({ replayed }) => (replayed === undefined ? '-' : String(replayed)),
        },
      ]),
    ),
  async *run({ args: { file }, options, context }) {
    const store = file === undefined ? options.store : `sqlite:${backupFile(file)}`;
    const location = await prepareStore({ ...options, store }, context.shell.env);
    const found = await verified(location.store, context);
    yield* found;
    if (file === undefined) {
      await adviseOnFailure(
        location,
        found.some((one) => 'error' in one),
        context,
      );
    }
  },
});

async function verified(
  store: string,
  context: CommandContext,
): Promise<(Verified | RefusedItem)[]> {
  const { verifyStore } = await import('../../../broker/admin/verify-store.ts');
  const found: (Verified | RefusedItem)[] = [];
  using progress = new ProgressLine(context);
  const onPartition = ({ damage, ...rest }: VerifiedPartition, of: number) => {
    const id = `partition ${rest.partition}`;
    found.push(damage === undefined ? rest : { id, error: { code: 'corrupt', detail: damage } });
    progress.show(found.length, of, id);
  };
  await withStartErrors(verifyStore(store, onPartition, context.signal));
  return found;
}

/** Tells the operator what to do next, if a recorded store failure keeps the node from starting. */
async function adviseOnFailure(
  { store, data }: { readonly store: string; readonly data: string },
  isDamaged: boolean,
  { note }: CommandContext,
): Promise<void> {
  const { recordedFailureOf } = await import('../../../broker/admin/verify-store.ts');
  const failure = await recordedFailureOf(store, data);
  if (failure === undefined) {
    return;
  }
  note(`The node refuses to start because its store failed: ${failure.reason}`);

  const accepting = `start the node once with --accept-storage ${failure.code}`;
  if (isDamaged) {
    note('The damaged data is lost: restore a backup with chasqui storage restore.');
  } else if (failure.isLoss) {
    note(`The remaining data is intact. To go on without the lost writes, ${accepting}.`);
  } else {
    note(`The data is intact. If you trust the disk, ${accepting}.`);
  }
}
