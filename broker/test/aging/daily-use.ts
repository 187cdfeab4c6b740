// One day in the life of a small broker.
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type Chasqui, connect, Reject } from '../../../tui/client/client.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { longPatienceMs, waitUntil } from '../rig/wait-until.ts';
import { type AgingNode, dayMs, hourMs } from './aging-node.ts';

const account = { username: 'shop', password: 'correct horse battery' };
const readers = ['north', 'south', 'west'];
const firmware = new Uint8Array(limits.payloadBytesMax).fill(7);
const ledgerCount = 6;
const jobsPerDay = 40;
const devicesPerDay = 10;

const times = <T>(count: number, work: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => work(index));

export class DailyUse {
  readonly #node: AgingNode;
  /** The queues that get idempotency keys. Each lies in another partition. */
  readonly #ledgers: string[] = [];
  #token = '';
  #keys = 0;
  #lastJob: string | undefined;

  constructor(node: AgingNode) {
    this.#node = node;
  }

  /** The number of idempotency keys that each ledger has got. */
  get keys(): number {
    return this.#keys;
  }

  async setUp(): Promise<void> {
    await using anonymous = await connect({ nodes: this.#node.process.address });
    await anonymous.users.register(account);
    await using client = await this.#logIn();
    const byPartition = new Map<number, string>();
    for (let index = 0; byPartition.size < ledgerCount; index++) {
      const { name, partition } = await client.queues.create({
        name: `ledger-${index}`,
        ttlMs: hourMs,
      });
      if (byPartition.has(partition)) {
        await client.queues.remove(name);
      } else {
        byPartition.set(partition, name);
      }
    }
    this.#ledgers.push(...byPartition.values());
    for (const name of ['jobs', 'reminders', 'reports']) {
      await client.queues.create({ name });
    }
    await client.schedules.create('nightly', {
      queue: 'reports',
      cron: '0 3 * * *',
      message: { payload: 'sales' },
    });
    await client.topics.create({ name: 'firmware', retentionMs: 3 * dayMs });
    await client.topics.create({ name: 'meters', retentionMs: 3 * dayMs });
    for (const name of readers) {
      await client.subscriptions.put(name, { filter: 'firmware/#' });
    }
  }

  /** Each day has a new login, and a new client that the node must remember as a sender. */
  async live(day: number, keyedRequests: number): Promise<void> {
    await using client = await this.#logIn();
    const uses = [
      this.#sendWithKeys(client, keyedRequests),
      this.#runJobs(client, day),
      broadcastFirmware(client),
      replaceDefinitions(client, day),
      finishYesterday(client, day),
      this.#connectDevices(day),
    ];
    await Promise.all(uses);
  }

  async #logIn(): Promise<Chasqui> {
    const options = { nodes: this.#node.process.address, timeoutMs: longPatienceMs };
    await using anonymous = await connect(options);
    this.#token = (await anonymous.sessions.logIn(account)).accessToken;
    return await connect({ ...options, token: this.#token });
  }

  /**
   * Sends requests with a message for each ledger. The messages expire in the night, and their keys
   * stay.
   */
  async #sendWithKeys(client: Chasqui, requests: number): Promise<void> {
    const messages = this.#ledgers.map((queue) => ({ queue, payload: 1 }));
    const send = async (key: number, isRetry: boolean) => {
      const idempotencyKey = `0190a8c2-7b1e-7c3d-9f4a-${String(key).padStart(12, '0')}`;
      const results = await client.messages.send(messages, { idempotencyKey });
      const wrong = results.find(
        (result) => 'error' in result || Boolean(result.duplicate) !== isRetry,
      );
      assert.is(wrong, undefined, `key ${key}: ${JSON.stringify(wrong)}`);
    };
    if (this.#keys > 0) {
      await send(this.#keys - 1, true);
    }
    const end = this.#keys + requests;
    const lane = async () => {
      while (this.#keys < end) {
        await send(this.#keys++, false);
      }
    };
    await Promise.all(times(32, lane));
  }

  /** Runs jobs with results of 2 kB. The first job of each day fails for good. */
  async #runJobs(client: Chasqui, day: number): Promise<void> {
    const jobs = client.queue<number>('jobs');
    const report = 'x'.repeat(2_000);
    const run = (payload: number) => {
      if (payload === 0) {
        throw new Reject('no such order');
      }
      return report;
    };
    const worker = jobs.work((message) => run(message.json()), {
      results: true,
      concurrency: 8,
      onError: () => {},
    });
    const orders = times(jobsPerDay, (payload) => ({ payload, dedupId: `${day}-${payload}` }));
    const ended = await jobs.send(orders, { wait: true });
    await worker.stop();
    assert.is(ended.filter(({ result }) => result === report).length, jobsPerDay - 1);
    if (this.#lastJob !== undefined) {
      await expectGone(client, this.#lastJob);
    }
    this.#lastJob = ended.at(-1)!.id;
    if (day % 7 === 0) {
      await jobs.purge({ scope: 'dead' });
    }
  }

  /**
   * Connects devices with new ids. Each leaves a session that expires after two days, and half of
   * them just vanish.
   */
  async #connectDevices(day: number): Promise<void> {
    const visit = async (index: number) => {
      const device = await new PacketClient(this.#node.mqttAddress).connect({
        clientId: `meter-${day}-${index}`,
        username: account.username,
        password: Buffer.from(this.#token),
        properties: { sessionExpiryInterval: (2 * dayMs) / 1_000 },
      });
      assert.is(await device.subscribe(`meters/${index}`), 1);
      assert.is(await device.publish(`meters/${index}`, `${day}`, { retain: true }), 0);
      if (index % 2 === 0) {
        await device.disconnect();
      } else {
        device.socket.destroy();
      }
    };
    await Promise.all(times(devicesPerDay, visit));
  }
}

async function expectGone(client: Chasqui, id: string): Promise<void> {
  const isGone = () =>
    client.messages.ended(id).then(
      () => false,
      ({ code }) => code === 'result_gone',
    );
  await waitUntil("yesterday's result is gone", isGone);
}

async function consume(
  group: Pick<ReturnType<Chasqui['queue']>, 'receiveBatch'>,
  count: number,
): Promise<void> {
  for (let left = count; left > 0;) {
    const messages = await group.receiveBatch({ max: left, waitMs: limits.waitMsMax });
    assert.ok(messages.length > 0, `${left} messages are missing`);
    await Promise.all(messages.map((message) => message.ack()));
    left -= messages.length;
  }
}

async function broadcastFirmware(client: Chasqui): Promise<void> {
  await client.topic('firmware').publish('camera', { payload: firmware });
  await Promise.all(readers.map((name) => consume(client.subscription(name), 1)));
}

/**
 * Creates a queue, a topic and a subscription with a backlog, and deletes those of the day before.
 */
async function replaceDefinitions(client: Chasqui, day: number): Promise<void> {
  const backlog = times(100, (payload) => ({ payload, key: `customer-${day}-${payload}` }));
  await client.queues.create({ name: `import-${day}`, ordered: 'key' });
  await client.queue(`import-${day}`).send(backlog);
  await client.topics.create({ name: `campaign-${day}` });
  await client.subscriptions.put(`mailer-${day}`, { filter: `campaign-${day}/#` });
  await client.topic(`campaign-${day}`).publish('sent', backlog);
  if (day === 1) {
    return;
  }
  await client.queues.remove(`import-${day - 1}`);
  await client.subscription(`mailer-${day - 1}`).remove();
  await client.topics.remove(`campaign-${day - 1}`);
}

/**
 * Consumes the reminders and the scheduled report that became due in the night, and sends
 * tomorrow's reminders.
 */
async function finishYesterday(client: Chasqui, day: number): Promise<void> {
  const reminders = times(50, (payload) => ({ payload, delayMs: 12 * hourMs }));
  if (day > 1) {
    await Promise.all([
      consume(client.queue('reminders'), 50),
      consume(client.queue('reports'), 1),
    ]);
  }
  await client.queue('reminders').send(reminders);
}
