import type { Subscription, Topic } from '../../../client/client.ts';
import type { ListedByNoun } from '../../../operations/fetch-resource-overview.ts';
import { unsettledCount } from '../../../operations/unsettled-count.ts';
import { commaCountText } from '../../../text/number-text.ts';
import type { PollCall } from '../../data-poller.ts';
import { statOrUnknown, worstFirst, worstStyle } from '../../diagnosis/verdict-style.ts';
import { countCell, nameColumn, rateColumn } from '../../lists/draw-table.ts';
import { List, type RowsQuery } from '../../lists/list.ts';
import type { ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { fetchWindow, resourceColumns } from '../resource-page.ts';

/** A topic, or one of the subscriptions below it. */
export interface TreeRow {
  readonly topic: Topic;
  readonly sub?: ListedByNoun['sub'] | undefined;
}

/** The most subscriptions that a broker may have for them to stand below their topics. */
export const subscriptionsMax = 100;

/** The most topics that a broker may have for them to be ranked, because all must be fetched. */
const rankedTopicsMax = 100;

const idOf = ({ topic, sub }: TreeRow): string => (sub ? rowIdOf(sub) : topic.name);
const troubleOf = ({ sub }: TreeRow) => sub && worstStyle(sub.why);

const topicLabel = ({ name, hiddenSubscriptions }: Topic): string =>
  hiddenSubscriptions ? `${name} (${commaCountText(hiddenSubscriptions, 'hidden sub')})` : name;

/** The id of a subscription's row. */
export const rowIdOf = ({ filter, name }: Subscription): string =>
  `${filter.split('/', 1)[0]}/${name}`;

interface TreeSpec {
  actions(row: TreeRow | undefined): readonly ScreenAction[];
  onMove(): void;
  /** The row that teaches how to create the first topic. */
  emptyHint(): string;
}

/** Fetches the rows near the cursor, or all rows of a small broker. */
async function fetchTree(screen: Screen, { at, ...query }: RowsQuery, call: PollCall) {
  const totals = screen.connection.totals().value;
  const hasSubs = (totals?.subscriptions ?? 0) <= subscriptionsMax;
  const isRanked = hasSubs && !query.sort && (totals?.topics ?? 0) <= rankedTopicsMax;

  const position = typeof at === 'string' ? at : { around: at.around.split('/', 1)[0]! };
  const part = isRanked ? ({ at: 'first', limit: rankedTopicsMax } as const) : { at: position };
  const all = { search: '', sort: undefined, at: 'first', limit: subscriptionsMax } as const;
  const [topics, subs] = await Promise.all([
    fetchWindow(screen, 'topic', { ...query, ...part }, call),
    hasSubs ? fetchWindow(screen, 'sub', all, call) : { items: [] },
  ]);

  const byTopic = Map.groupBy(subs.items, ({ filter }) => filter.split('/', 1)[0]);
  const subsOf = (topic: Topic) => byTopic.get(topic.name) ?? [];
  const worstOf = (topic: Topic) => troubleOf({ topic, sub: subsOf(topic)[0] });
  const sorted = isRanked ? worstFirst(topics.items, worstOf) : topics.items;

  const below = (topic: Topic) => subsOf(topic).map((sub) => ({ topic, sub }));
  const items = sorted.flatMap((topic): TreeRow[] => [{ topic }, ...below(topic)]);
  return { ...topics, items, total: topics.total + items.length - topics.items.length };
}

/** The topics, each followed by the subscriptions whose filter names it. The worst come first. */
export function topicTree(screen: Screen, { actions, onMove, emptyHint }: TreeSpec) {
  const inPerSecond = ({ topic, sub }: TreeRow) => (sub?.rates ?? topic).inPerSecond;
  const rate = rateColumn('in/s', inPerSecond, { sort: 'in', drop: 2 });
  return new List<TreeRow>(screen, {
    title: 'Topics',
    noun: 'topic',
    id: idOf,
    name: ({ topic, sub }) => (sub ?? topic).name,
    isRanking: true,
    window: (query, call) => fetchTree(screen, query, call),
    rowToken: (row) => troubleOf(row)?.token,
    columns: [
      {
        title: '',
        minWidth: 1,
        text: (row) => troubleOf(row)?.sign ?? '',
        token: (row) => troubleOf(row)?.token,
      },
      nameColumn(({ topic, sub }) => (sub ? `└ ${sub.name}` : topicLabel(topic)), { sort: 'name' }),
      {
        title: 'backlog',
        align: 'right',
        minWidth: 7,
        text: ({ sub }) => (sub ? statOrUnknown(sub, countCell(unsettledCount(sub))) : ' '),
      },
      { ...rate, text: (row) => statOrUnknown(row.sub, rate.text(row)) },
      {
        ...resourceColumns.lastMinute,
        text: ({ topic, sub }) => resourceColumns.lastMinute.text(sub ?? topic),
        token: () => 'muted',
      },
    ],
    empty: () => ['No topics yet. Each subscription gets every message.', emptyHint()],
    copy: ({ topic, sub }) => [(sub ?? topic).name, (sub ?? topic).name],
    onMove,
    actions,
  });
}
