import { defineCommand } from '../command.ts';
import { flag, one } from '../option.ts';
import { text } from '../print/view.ts';

export const drain = defineCommand({
  name: 'cluster drain',
  summary: 'Move the work of a node to the other nodes',
  details:
    'Other nodes take over as leaders at once. After a minute, the copies on the drained node move too. The node stays drained across restarts, until you use --undo.\nDrain a node that is gone for good, so that the cluster stops expecting it.',
  arguments: { node: one('Name of the node', 'node') },
  options: { undo: flag('Cancel the drain') },
  examples: ['chasqui cluster drain n2', 'chasqui cluster drain n2 --undo'],
  client: true,
  needs: () => ({ action: 'manageNodes' }),
  question: ({ args: { node }, options: { undo } }) =>
    undo ? `Cancel the drain of ${node}?` : `Drain ${node}? Its leaders move at once, its copies after a minute.`,
  view: () =>
    text(({ node, draining }: { node: string; draining: boolean }) => {
      return draining
        ? `Draining ${node}: its work moves to the other nodes.`
        : `Drain cancelled: ${node} takes work again.`;
    }),
  async run({ args: { node }, options: { undo }, context }) {
    const client = await context.client();
    await (undo ? client.undrainNode(node, context.call) : client.drainNode(node, context.call));
    return { node, draining: !undo };
  },
});
