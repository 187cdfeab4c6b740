import type { RenewedStore } from '../../../broker/admin/open-stopped-store.ts';
import { defineCommand } from '../command.ts';
import { details, text } from '../print/output-view.ts';
import { anyStoreOptions, prepareStore } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { withoutPassword } from './redact-password.ts';

type Renewed = RenewedStore & { readonly store: string };

export const renew = defineCommand({
  name: 'storage renew',
  summary: 'Mark the store of a stopped node as restored from a copy',
  details: [
    'A restored store may lack messages that the node confirmed after the backup. The command gives the store a new id, so that no other node relies on its data. The node then fetches its partitions from the other nodes, and keeps its own data only for partitions that no other node has.',
    'A single node then refuses all leases that it gave out earlier.',
  ].join('\n'),
  arguments: {},
  options: anyStoreOptions,
  examples: ['chasqui storage renew --data /var/lib/chasqui'],
  client: false,
  view: () => text(renewedText),
  async run({ options, context }): Promise<Renewed> {
    const { store } = await prepareStore(options, context.shell.env);
    const { renewStore } = await import('../../../broker/admin/open-stopped-store.ts');
    return { store: withoutPassword(store), ...(await withStartErrors(renewStore(store))) };
  },
});

function renewedText({ storageId, before, copies }: Renewed): string {
  return details([
    ['storage id', storageId],
    ['before', before],
    ['replicas', `${copies}, which the node fetches again where others have them`],
  ]);
}
