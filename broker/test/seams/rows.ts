import type { Row } from './row.ts';
import { deadTo, queueMove } from './rows/dead-letters.ts';
import { feed } from './rows/feeds.ts';
import { mqttSession, mqttShare } from './rows/mqtt.ts';
import { orderedQueue, plainQueue, subscription } from './rows/queues.ts';
import { results } from './rows/results.ts';
import { schedule } from './rows/schedules.ts';
import { sqs } from './rows/sqs.ts';
import { webhook } from './rows/webhooks.ts';

export const rows: readonly Row[] = [
  plainQueue,
  orderedQueue,
  subscription,
  results,
  schedule,
  webhook,
  deadTo,
  queueMove,
  feed,
  mqttSession,
  mqttShare,
  sqs,
];
