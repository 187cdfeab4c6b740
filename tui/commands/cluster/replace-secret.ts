import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { one } from '../option.ts';
import { text } from '../print/output-view.ts';
import { readSecret } from '../serve/cluster-options.ts';
import { withStartErrors } from '../serve/run-node.ts';
import { readClusterAccess, zooKeeperAccessOptions } from './zookeeper-access-options.ts';

export const replaceSecret = defineCommand({
  name: 'cluster replace-secret',
  summary: 'Replace the secret that protects the records of a stopped cluster in ZooKeeper',
  details: [
    'Stop all nodes first, and start them with the new secret afterwards. The options name the old secret.',
    'Messages, sessions and tokens stay. It can be interrupted and run again.',
  ].join('\n'),
  arguments: { file: one('A file with the new secret') },
  options: zooKeeperAccessOptions,
  examples: [
    'chasqui cluster replace-secret new.secret --coordinator zookeeper://zk1,zk2,zk3/chasqui --cluster-secret-file cluster.secret',
  ],
  client: false,
  view: () => text(() => 'The secret is replaced. Give every node the new one, and start it.'),
  async run({ args: { file }, options, context }) {
    const { coordinator, secret: before } = readClusterAccess(options, context.shell.env);
    const secret = readSecret(file, 'The new secret');
    if (secret === '') {
      throw usageError(`${file} is empty. Write the new secret into it.`);
    }
    if (secret === before) {
      throw usageError(`${file} has the old secret. Name that with --cluster-secret-file only.`);
    }
    const { replaceClusterSecret } = await import('../../../broker/admin/operator-session.ts');
    return {
      znodes: await withStartErrors(
        (async () => replaceClusterSecret(coordinator, before, secret))(),
      ),
    };
  },
});
