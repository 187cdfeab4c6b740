import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { Counter, component, exactObject, optionalInteger } from './common-schemas.ts';

/** The most names of one kind for a partition, in a response about all partitions and about one. */
export const namesMax = { ofAll: 20, ofOne: limits.pageLimitMax } as const;

export const PartitionContentsQuery = exactObject({
  partition: optionalInteger({ minimum: 1, description: 'Only this partition, with more names' }),
});
export type PartitionContentsQuery = Static<typeof PartitionContentsQuery>;

const Names = exactObject({
  names: Type.Array(Type.String(), {
    description: `The first ${namesMax.ofAll} names in order, or ${namesMax.ofOne} with \`partition\``,
  }),
  total: { ...Counter, description: 'The number that you may see' },
  hidden: { ...Counter, description: 'The number that you may not see' },
});

export const PartitionContents = component('PartitionContents', {
  partitions: Type.Array(exactObject({ partition: Counter, queues: Names, topics: Names })),
});
export type PartitionContents = Static<typeof PartitionContents>;
