import type { Topic } from '../../proto/http/topics.ts';
import { topicOptions } from '../../proto/options.ts';
import { bytesText, durationText } from '../commands/print/units.ts';
import type { Framed } from '../components/frame-lines.ts';
import type { Panes } from '../layout/arrange-panes.ts';
import { formatRate, formatShort } from '../layout/format-quantity.ts';
import { readersOf } from '../state/selectors.ts';
import type { UiState } from '../state/ui-state.ts';
import { type FittingColumn, listedOptions, widthsFor } from './fit-columns.ts';
import { listPane } from './list-pane.ts';
import { rateChart } from './rate-chart.ts';

/** The list of topics. */
export function topicsView(state: UiState, panes: Panes): Framed {
  return listPane(state, panes, {
    view: 'topics',
    columns: columnsFor(state),
    empty: [
      'No topics yet.',
      'What is published to a topic is kept for a time, for all to read; a subscription gets its part of it to work on.',
    ],
    beginWith: [
      ['c', 'create a topic; then p publishes to it, and S subscribes'],
      ['T', 'begin some traffic to look at; T ends it again'],
    ],
  });
}

function columnsFor(state: UiState): FittingColumn<Topic>[] {
  return [
    {
      title: 'name',
      ...widthsFor(state.topics.visible.map(nameText), 12, 20),
      cell: nameText,
    },
    { ...right('parts', 5, ({ partitions }) => String(partitions.length)), rank: 6 },
    { ...right('kept', 5, ({ kept }) => formatShort(kept)), rank: 1 },
    { ...right('bytes', 8, ({ bytes }) => bytesText(bytes)), rank: 2 },
    { ...right('subs', 4, ({ name }) => readersText(state, name)), rank: 3 },
    {
      ...right('in/s', 5, ({ inPerSecond }) => formatRate(inPerSecond)),
      rank: 4,
      token: ({ inPerSecond }) => (inPerSecond === 0 ? 'muted' : undefined),
    },
    { ...rateChart('in', state.history, ({ name }) => ({ kind: 'topic', name })), rank: 5 },
    { ...right('retention', 9, ({ options }) => durationText(options.retentionMs)), rank: 7 },
    {
      title: 'owner',
      width: 12,
      widthMax: Number.POSITIVE_INFINITY,
      rank: 8,
      cell: ({ owner }) => owner,
      token: () => 'muted',
    },
    ...listedOptions(topicOptions, state.topics.visible, 6),
  ];
}

const nameText = ({ name, pending }: Topic): string => (pending ? `${name} (being made)` : name);

const right = (title: string, width: number, cell: (topic: Topic) => string): FittingColumn<Topic> => ({
  title,
  width,
  align: 'right',
  cell,
});

/** Of more subscriptions than are listed there may be others. */
function readersText(state: UiState, topic: string): string {
  const { known, part } = state.subscriptions;
  return known ? `${readersOf(state, topic).length}${part === undefined ? '' : '+'}` : '';
}
