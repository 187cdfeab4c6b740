import { type Static, Type } from 'typebox';
import { spanNames } from '../shared/diagnosis/chart-spans.ts';
import { Counter, countList, exactObject, Instant, oneOf } from './common-schemas.ts';

export const HistoryQuery = exactObject({
  span: Type.Optional(
    oneOf(spanNames, 'The last 2m in seconds (default), 1h in half minutes, or 1d in ten minutes'),
  ),
});
export type HistoryQuery = Static<typeof HistoryQuery>;

const example = {
  from: '2030-01-31T12:00:00.000Z',
  until: '2030-01-31T12:00:03.000Z',
  stepSeconds: 1,
  missingPartitions: 0,
  backlog: [null, 0, 4],
  in: [null, 5, 5],
  done: [null, 5, 1],
  failed: [null, 0, 0],
  errors: [],
  marks: [{ at: '2030-01-31T12:00:02.100Z', what: 'paused', kind: 'queue', name: 'orders' }],
};

export const History = Type.Object(
  {
    from: Instant,
    until: Instant,
    stepSeconds: Type.Integer({
      description: 'The length of a step. The last step ends early, at `until`',
    }),
    backlog: countList(
      'Ready, leased and scheduled messages at the end of each step. null: unknown, in all lists',
    ),
    in: countList('Messages accepted in each step'),
    done: countList('Messages acked in each step'),
    failed: countList('Attempts that failed in each step'),
    waitMs: Type.Optional(
      countList(
        'The mean wait of the messages whose first attempt began in each step. Only if the leader has timed jobs',
      ),
    ),
    runMs: Type.Optional(
      countList(
        'The mean run time of the attempts that ended in each step. null: none, or unknown',
      ),
    ),
    marks: Type.Array(
      exactObject({
        at: Instant,
        what: Type.String({
          description: 'failing, paused, resumed, purged, redriven, moved, down, stopped or up',
        }),
        kind: Type.String({
          description: 'queue, subscription, topic or node. Only admins get the marks of nodes',
        }),
        name: Type.String(),
      }),
      { description: 'The newest events of the period, oldest first. More kinds may be added' },
    ),
    errors: Type.Array(
      exactObject({ error: Type.String(), count: Counter, firstAt: Instant, lastAt: Instant }),
      {
        description:
          'Failed attempts of the last day by cause, the most common first. Only if you may read the messages',
      },
    ),
    missingPartitions: Type.Integer({
      description: 'Partitions without a leader, whose metrics may be missing',
    }),
  },
  { additionalProperties: false, examples: [example] },
);
export type History = Static<typeof History>;
