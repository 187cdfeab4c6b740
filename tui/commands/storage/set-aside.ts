import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { text } from '../print/output-view.ts';
import { locateStore, storeOptions } from '../serve/node-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { withoutPassword } from './redact-password.ts';

export const setAside = defineCommand({
  name: 'storage set-aside',
  summary: 'Keep the store of a stopped node under another name, so that the node starts empty',
  details: [
    'Use it for a store that its cluster refuses. Nothing is deleted.',
    'To read its messages, start a single node on the file: chasqui serve --local-admin --data NEW-DIR --store sqlite:FILE. That node calls the webhooks of its queues, so use a machine that cannot reach them.',
  ].join('\n'),
  arguments: {},
  options: storeOptions,
  examples: ['chasqui storage set-aside --data /var/lib/chasqui'],
  client: false,
  view: () =>
    text(
      ({ file }: { readonly file: string }) =>
        `The store is kept as ${file}. The node starts empty.`,
    ),
  async run({ options, context }) {
    const { data, store } = await locateStore(options, context.shell.env);
    const { setStoreAside } = await import('../../../broker/admin/set-store-aside.ts');
    const file = await withStartErrors(
      setStoreAside(store, { data, now: new Date(), label: 'aside' }),
    );
    if (file !== undefined) {
      return { file };
    }
    throw usageError(
      `There is no store at ${withoutPassword(store)}. Name the node's directory with --data, or its settings with --config.`,
    );
  },
});
