/** The cause of a node that runs apart from its cluster. The node itself may report that, or a client may find it. */
export const cutOffWords = (node: string) =>
  ({
    kind: 'node_cut_off',
    title: `${node} is cut off`,
    advice: 'Repair the network of its machine. Do not restart the other nodes.',
  }) as const;
