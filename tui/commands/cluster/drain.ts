import { defineCommand } from '../command.ts';
import { flag, one } from '../option.ts';
import { text } from '../print/view.ts';

export const drain = defineCommand({
  name: 'cluster drain',
  summary: 'Move the work of a node to the other nodes',
  details:
    'Other nodes take over as leaders at once. After a minute its copies move too. The drain survives restarts, until --undo.',
  arguments: { node: one('Name of the node', 'node') },
  options: { undo: flag('Cancel the drain') },
  examples: ['chasqui cluster drain n2', 'chasqui cluster drain n2 --undo'],
  client: true,
  view: () =>
    text(({ node, draining }: { node: string; draining: boolean }) => {
      return draining
        ? `Node ${node} drains; see chasqui cluster status --watch.`
        : `Node ${node} takes its share again.`;
    }),
  async run({ args: { node }, options: { undo }, context }) {
    const client = await context.client();
    await (undo ? client.undrainNode(node, context.call) : client.drainNode(node, context.call));
    return { node, draining: !undo };
  },
});
