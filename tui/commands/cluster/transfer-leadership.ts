import { defineCommand } from '../command.ts';
import { one, oneInteger } from '../option.ts';
import { text } from '../print/output-view.ts';

export const lead = defineCommand({
  name: 'cluster lead',
  summary: 'Let another node lead a partition',
  details:
    'The node needs an in-sync replica: see cluster status --partitions. Open leases stay valid, and the node becomes the preferred leader of the partition. Leaders stay balanced, so the node may hand over another partition.',
  arguments: {
    partition: oneInteger('Number of the partition; 0 is the catalog', 0),
    node: one('Name of the new leader', 'node'),
  },
  options: {},
  examples: ['chasqui cluster lead 5 n2'],
  client: true,
  needs: () => ({ action: 'manageNodes' }),
  view: () =>
    text(
      ({ partition, leader }: { partition: number; leader: string }) =>
        `${leader} leads partition ${partition}.`,
    ),
  async run({ args: { partition, node }, context }) {
    const client = await context.client();
    await client.moveLeader(partition, node, context.call);
    return { partition, leader: node };
  },
});
