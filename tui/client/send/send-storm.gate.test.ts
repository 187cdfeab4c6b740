import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Receipt } from '../../../proto/http/messages.ts';
import type { Chasqui } from '../chasqui.ts';
import type { ChasquiError } from '../chasqui-error.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from '../test/scripted-node.ts';
import { seededRandom } from '../test/seeded-random.ts';
import { withClient } from '../test/with-client.ts';

const refusedEach = (
  asked: ScriptedRequest,
  code: 'partition_unavailable' | 'too_many_requests' | 'outcome_unknown',
): ScriptedResponse =>
  problem(code, { results: asked.body.messages.map(() => ({ error: { code } })) });

/**
 * A faulty node: it loses responses before and after the work, refuses messages and forgets
 * producers.
 */
function worstDay(
  log: ScriptedLog,
  roll: (below: number) => number,
): (asked: ScriptedRequest) => ScriptedResponse {
  const accept = (asked: ScriptedRequest) =>
    log.accept(asked, () => (roll(15) === 0 ? 'too_many_requests' : undefined));
  const withoutWork: ((asked: ScriptedRequest) => ScriptedResponse)[] = [
    () => ({ drop: true }),
    () => problem('shutting_down'),
    (asked) => refusedEach(asked, 'partition_unavailable'),
    (asked) => refusedEach(asked, 'outcome_unknown'),
  ];
  const afterWork: ((asked: ScriptedRequest, response: ScriptedResponse) => ScriptedResponse)[] = [
    () => ({ drop: true }),
    (asked) => refusedEach(asked, 'outcome_unknown'),
    (_, response) => forgettingSome(response, roll),
  ];
  return (asked) => {
    const info = log.topicDefinition(asked);
    if (info !== undefined) {
      return roll(4) === 0 ? { drop: true } : info;
    }
    log.forgetProducers(15);
    const fate = roll(10);
    return (
      withoutWork[fate]?.(asked) ?? afterWork[fate - 4]?.(asked, accept(asked)) ?? accept(asked)
    );
  };
}

/** Replaces some results with `outcome_unknown`. */
function forgettingSome(
  response: ScriptedResponse,
  roll: (below: number) => number,
): ScriptedResponse {
  const { results } = response.body as { results: unknown[] };
  const unknown = { error: { code: 'outcome_unknown' } };
  return { status: 207, body: { results: results.map((one) => (roll(3) === 0 ? unknown : one)) } };
}

interface Storm {
  readonly script: (asked: ScriptedRequest) => ScriptedResponse;
  readonly send: (client: Chasqui, payload: number) => Promise<Receipt>;
}

async function storm(seed: number, log: ScriptedLog, { script, send }: Storm) {
  const outcomes: { n: number; outcome: PromiseSettledResult<Receipt> }[] = [];
  let socketCalls = 0;
  await withClient(script, async ({ client, node }) => {
    node.offerSocket();
    let next = 0;
    const sender = async () => {
      while (next < 120) {
        const n = next++;
        const [outcome] = await Promise.allSettled([send(client, n)]);
        outcomes.push({ n, outcome: outcome! });
      }
    };
    await Promise.all(Array.from({ length: 12 }, sender));
    socketCalls = node.socketCalls;
  });
  return { ...judge(seed, log, outcomes), socketCalls };
}

function judge(
  seed: number,
  log: ScriptedLog,
  outcomes: readonly { readonly n: number; readonly outcome: PromiseSettledResult<Receipt> }[],
): { confirmed: number; unknown: number } {
  const payloads = log.accepted.map(({ payload }) => payload);
  assert.is(new Set(payloads).size, payloads.length, `seed ${seed}: nothing is there twice`);
  let unknown = 0;
  for (const { n, outcome } of outcomes) {
    if (outcome.status === 'fulfilled') {
      assert.is(
        log.accepted[outcome.value.offset]!.payload,
        n,
        `seed ${seed}: the receipt of ${n} is another's`,
      );
    } else if (outcome.reason.code === 'topic_not_found') {
      // A later message with the same key may have reached the new topic, so this one was not sent
      // again.
      assert.not.ok(payloads.includes(n), `seed ${seed}: the refused message ${n} is stored`);
      unknown++;
    } else {
      assert.is(
        (outcome.reason as ChasquiError).code,
        'outcome_unknown',
        `seed ${seed}: message ${n}`,
      );
      unknown++;
    }
  }
  return { confirmed: outcomes.length - unknown, unknown };
}

async function storms(make: (log: ScriptedLog, roll: (below: number) => number) => Storm) {
  let confirmed = 0;
  let socketCalls = 0;
  let unknown = 0;
  for (let seed = 1; seed <= 15; seed++) {
    const log = new ScriptedLog();
    const one = await storm(seed, log, make(log, seededRandom(seed)));
    confirmed += one.confirmed;
    unknown += one.unknown;
    socketCalls += one.socketCalls;
  }
  assert.is(confirmed + unknown, 15 * 120);
  assert.ok(socketCalls >= 15, `only ${socketCalls} calls came on a socket`);
  // An outcome stays unknown only if the node forgot the producer between two tries, or left a gap.
  assert.ok(confirmed > unknown, `${confirmed} confirmed, ${unknown} unknown`);
}

test('under random faults, confirmed messages are stored and none is duplicated', () =>
  storms((log, roll) => ({
    script: worstDay(log, roll),
    send: (client, payload) => client.queue(`q${roll(5)}`).send({ payload }),
  })));

test('no message is lost or duplicated with partitioned topics among the queues', () =>
  storms((log, roll) => {
    for (const n of [0, 1, 2]) {
      log.makeTopic(`t${n}`, 1 + n * 3);
    }
    return {
      script: worstDay(log, roll),
      send: (client, payload) => sendAnywhere(client, payload, roll),
    };
  }));

test('no message is duplicated while topics are recreated with other partition counts', () =>
  storms((log, roll) => {
    const remake = () => log.makeTopic(`t${roll(3)}`, 1 + roll(8));
    for (const n of [0, 1, 2]) {
      log.makeTopic(`t${n}`, 1 + n * 3);
    }
    const script = worstDay(log, roll);
    return {
      script: (asked) => {
        if (roll(4) === 0) {
          remake();
        }
        const response = script(asked);
        if (roll(4) === 0) {
          remake();
        }
        return response;
      },
      send: (client, payload) => sendAnywhere(client, payload, roll),
    };
  }));

/** Sends to a random queue or topic. Their partitions overlap. */
function sendAnywhere(
  client: Chasqui,
  payload: number,
  roll: (below: number) => number,
): Promise<Receipt> {
  const n = roll(6);
  if (n > 2) {
    return client.queue(`t${n - 3}`).send({ payload });
  }
  return client.topic(`t${n}`).publish('x', { payload, key: `k${roll(20)}` });
}

test.run();
