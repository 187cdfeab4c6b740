// Drives the rules of dedup ids through the SDK and a real node: with two users, two tokens of one
// of them, calls that are not awaited, a dead-letter queue and restarts.
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type NodeUnderTest, withNodeAndClient } from '../../../tui/client/test/with-node.ts';
import { runCommandLine } from '../../../tui/commands/test/with-commands.ts';
import { Random } from '../simulation/random.ts';
import { type Caller, IdModel } from './id-model.ts';
import { compareCounts, type IdRig, idSteps } from './id-steps.ts';

const steps = 150;
const longLease = { leaseMs: 3_600_000 };
type Step = keyof typeof idSteps;
const weights = Object.fromEntries(
  Object.entries(idSteps).map(([name, { weight }]) => [name, weight]),
) as Record<Step, number>;

/** Takes a random queue through random steps. Throws at the first difference from the model. */
export const runJobIds = (seed: number): Promise<void> =>
  withNodeAndClient(
    async (admin, node) => {
      const rig = await rigOf(seed, admin, node);
      const done: Step[] = [];
      try {
        while (done.length < steps) {
          done.push(rig.random.weighted(weights));
          await idSteps[done.at(-1)!].run(rig);
          await compareCounts(rig);
        }
      } catch (error) {
        const repeat = `Repeat it with: SEEDS=${seed} npm test -- job-ids.gate`;
        (error as Error).message += `\nafter ${done.slice(-8).join(', ')}\n${repeat}`;
        throw error;
      } finally {
        await Promise.all(rig.callers.map(({ client }) => client.close()));
      }
    },
    (directory) => `sqlite:${directory}/chasqui.db`,
  );

async function rigOf(seed: number, admin: Chasqui, node: NodeUnderTest): Promise<IdRig> {
  const random = new Random(seed);
  // Any three seeds in a row have each value of both options.
  const options = { keepAckedIds: seed % 3 !== 0, sendersCancel: seed % 3 !== 1 };
  await admin.queues.create({ name: 'dead', private: true, ...longLease });
  await admin.queues.create({
    name: 'jobs',
    private: true,
    dedupUntil: 'end',
    deadTo: 'dead',
    ...longLease,
    ...options,
  });

  const { operator, operatorToken, callers } = await callersOf(random, admin, node);
  const env = { CHASQUI_URL: node.url, CHASQUI_TOKEN: operatorToken };

  let payload = 0;
  return {
    random,
    model: new IdModel(options, operator),
    operator,
    callers,
    nextPayload: () => ++payload,
    runMove: async () => (await runCommandLine('queue move dead jobs', { env })).rows[0],
    async restart(whileDown) {
      let calls: Promise<unknown> | undefined;
      await node.restart(async () => {
        calls = whileDown();
        calls.catch(() => {});
      });
      await calls;
    },
  };
}

/** Connects the operator, two tokens of Ann, and Bob. The queue is private. */
async function callersOf(random: Random, admin: Chasqui, node: NodeUnderTest) {
  const callerOf = async (name: string, user: string, token: string): Promise<Caller> => {
    const transport = random.pick(['rest', 'auto'] as const);
    const client = await connect({ nodes: node.url, token, transport, onOutage: () => {} });
    return { name, user, client };
  };

  const annLogin = await node.tokenOf('ann');
  const bobLogin = await node.tokenOf('bob');
  for (const user of ['ann', 'bob']) {
    await admin.grants.put(user, 'jobs', ['publish']);
  }

  await using ann = await connect({ nodes: node.url, token: annLogin });
  const callers = [await callerOf('bob', 'bob', bobLogin)];
  for (const name of ['first', 'second']) {
    const { token } = await ann.tokens.create({ name, pattern: 'jobs', rights: ['publish'] });
    callers.push(await callerOf(`the ${name} token of ann`, 'ann', token));
  }

  const permissions = ['publish', 'consume', 'admin'] as const;
  const { token } = await admin.tokens.create({
    name: 'ops',
    pattern: '*',
    rights: [...permissions],
  });
  const operator = await callerOf('the operator', 'admin', token);
  return { operator, operatorToken: token, callers: [...callers, operator] };
}
