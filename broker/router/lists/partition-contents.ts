import {
  namesMax,
  type PartitionContents,
  type PartitionContentsQuery,
} from '../../../proto/http/partition-contents.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { CatalogService } from '../catalog-service.ts';
import { invalidField } from '../input-checks.ts';

const noNames = () => ({ names: [] as string[], total: 0, hidden: 0 });

/**
 * Lists the queues and topics of each partition. It reads only the catalog, so it also works for a
 * partition that has no leader.
 */
export function partitionContents(
  catalog: CatalogService,
  actor: Actor,
  { partition: wanted }: PartitionContentsQuery,
): PartitionContents {
  catalog.mustServe();
  const { state, ports } = catalog;
  const chosen = ports.all.filter(({ partition }) => partition === (wanted ?? partition));
  if (chosen.length === 0) {
    throw invalidField('/query/partition', `must be between 1 and ${ports.all.length}`);
  }

  const contents = new Map(
    chosen.map((port) => [
      port,
      { partition: port.partition, queues: noNames(), topics: noNames() },
    ]),
  );
  const max = wanted === undefined ? namesMax.ofAll : namesMax.ofOne;
  const isShown = isVisibleTo(state, actor);
  for (const kind of ['queues', 'topics'] as const) {
    for (const record of state[kind].sorted()) {
      const name = isShown(record) ? record.name : undefined;
      for (const port of ports.ofRecord(record).filter((each) => contents.has(each))) {
        count(contents.get(port)![kind], name, max);
      }
    }
  }
  return { partitions: [...contents.values()] };
}

/** Counts a queue or topic, and keeps its name while there is space. A hidden one has no `name`. */
function count(content: ReturnType<typeof noNames>, name: string | undefined, max: number): void {
  if (name === undefined) {
    content.hidden += 1;
    return;
  }
  content.total += 1;
  if (content.names.length < max) {
    content.names.push(name);
  }
}
