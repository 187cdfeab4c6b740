import type { BrowseState } from '../../proto/http/messages.ts';
import { bytesText } from '../commands/print/units.ts';
import { formatCount } from '../layout/format-quantity.ts';
import { type ClusterMap, storesOf, type Trouble, troubleOf } from './cluster-map.ts';
import { followSelection, moveSelection } from './follow-selection.ts';
import { type TopGroup, waitingIn } from './top-group.ts';
import type { UiEvent } from './ui-event.ts';
import type { Concern, ConcernsState, UiState } from './ui-state.ts';

export const noConcerns: ConcernsState = { all: [], selected: undefined, top: 0 };

type Seen = Pick<UiState, 'home' | 'map'>;

/** What is wrong, or will be if nobody does anything: first what is, and the largest first. */
export function concernsOf({ home, map }: Seen): Concern[] {
  const ofCluster = clusterConcerns(map);
  const all = (wanted: Concern['tone'], sizeOf: (item: TopGroup) => number): Concern[] => {
    const groups = home.all.toSorted((a, b) => sizeOf(b) - sizeOf(a) || (a.name < b.name ? -1 : 1));
    return [...ofCluster, ...groups.flatMap(groupConcerns)].filter(({ tone }) => tone === wanted);
  };
  return [...all('danger', ({ counts }) => counts.dead), ...all('warn', waitingIn)];
}

/** `concerns` after an event; the selection stays on what it was, and on the first row if it was there: that is the worst. */
export function reduceConcerns(before: Seen & Pick<UiState, 'concerns'>, after: Seen, event: UiEvent): ConcernsState {
  const { concerns } = before;
  if (event.type === 'concern-moved')
    return { ...concerns, selected: moveSelection(concerns.all.map(idOf), concerns.selected, event.by) };
  if (after.home.all === before.home.all && after.map.cluster === before.map.cluster) return concerns;
  const all = concernsOf(after);
  const wasFirst = concerns.selected === concerns.all[0]?.id;
  const selected = wasFirst ? all[0]?.id : followSelection(concerns.all.map(idOf), all.map(idOf), concerns.selected);
  return { ...concerns, all, selected };
}

const idOf = ({ id }: Concern): string => id;

/** Consumers that ask now and then are not seen between their calls, but what they take is. */
function groupConcerns(item: TopGroup): Concern[] {
  const { consumers, counts, group, name, paused, rates } = item;
  const concern = (id: string, tone: Concern['tone'], text: string, tab: BrowseState): Concern => ({
    id: `${name} ${id}`,
    tone,
    about: group.name,
    text,
    place: { subject: group, tab },
  });
  const waiting = waitingIn(item);
  const isLeft = counts.ready > 0 && consumers === 0 && rates.outPerSecond === 0;
  return [
    ...(counts.dead > 0
      ? [concern('dead', 'danger', `${formatCount(counts.dead)} dead letter${counts.dead === 1 ? '' : 's'}`, 'dead')]
      : []),
    ...(paused && waiting > 0 ? [concern('paused', 'warn', `paused, ${formatCount(waiting)} wait`, 'ready')] : []),
    ...(isLeft && !paused
      ? [concern('left', 'warn', `${formatCount(counts.ready)} ready, and nobody receives`, 'ready')]
      : []),
  ];
}

const troubleTexts: Readonly<Record<Exclude<Trouble, 'moving'>, readonly [Concern['tone'], string]>> = {
  leaderless: ['danger', 'without a leader: nothing is taken there'],
  short: ['danger', 'too few copies in sync: nothing is confirmed there'],
  lacking: ['warn', 'without all copies in sync'],
};

function clusterConcerns({ cluster }: ClusterMap): Concern[] {
  if (cluster === undefined) return [];
  const concern = (id: string, tone: Concern['tone'], text: string, partitionIndex?: number): Concern => ({
    id,
    tone,
    about: id,
    text,
    place: { partitionIndex },
  });
  const found = cluster.partitions.map((partition) => troubleOf(partition, cluster));
  const silent = cluster.nodes.filter(({ live }) => !live).map(({ name }) => name);
  return [
    ...(cluster.coordinatorReachable ? [] : [concern('coordinator', 'danger', 'not reachable: nothing is repaired')]),
    ...silent.map((name) => concern(`node ${name}`, 'danger', 'does not answer')),
    ...(Object.keys(troubleTexts) as (keyof typeof troubleTexts)[]).flatMap((trouble) => {
      const count = found.filter((each) => each === trouble).length;
      const [tone, text] = troubleTexts[trouble];
      const about = `${formatCount(count)} partition${count === 1 ? '' : 's'}`;
      return count === 0 ? [] : [{ ...concern(trouble, tone, text, found.indexOf(trouble)), about }];
    }),
    ...storageConcerns(cluster, concern),
  ];
}

/** Less than this is soon gone. */
const freeBytesFew = 1024 ** 3;

function storageConcerns(
  cluster: NonNullable<ClusterMap['cluster']>,
  concern: (id: string, tone: Concern['tone'], text: string) => Concern,
): Concern[] {
  return storesOf(cluster).flatMap(({ freeBytes, full, name }) => {
    if (full) return [concern(name, 'danger', 'full: sends are refused until there is room')];
    if (freeBytes === undefined || freeBytes >= freeBytesFew) return [];
    return [concern(name, 'warn', `only ${bytesText(freeBytes)} free`)];
  });
}
