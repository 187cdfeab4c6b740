import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';

const ann = { user: 'ann', admin: false };
const plain = { queue: '', contentType: '', headers: [], key: '', dueAt: 0, sequence: undefined };
const noLeases = { ack: [], nack: [], reject: [], extend: [], release: [] };

/** A subscription to the topic `t`. Each message has a name, whose first letter is its path. */
class Audit {
  readonly #router: RuntimeRig['router'];
  readonly #ids = new Map<string, string>();

  private constructor({ router }: RuntimeRig) {
    this.#router = router;
  }

  static async create(rig: RuntimeRig, filters: string[]): Promise<Audit> {
    await rig.router.topics.create(ann, 't', { partitions: 1 });
    await rig.router.subscriptions.put(ann, 'audit', { filters }, {});
    return new Audit(rig);
  }

  async change(filters: string[]): Promise<void> {
    await this.#router.subscriptions.update(ann, 'audit', { filters });
  }

  async publish(...names: string[]): Promise<void> {
    for (const name of names) {
      const message = {
        ...plain,
        topic: { name: 't', path: name[0]! },
        payload: Buffer.from(name),
      };
      await this.#router.send(ann, [message], {});
      const [latest] = await this.#router.latest(ann, { topic: 't', limit: 1, since: 0 });
      this.#ids.set(name, latest!.id);
    }
  }

  async ack(max: number): Promise<void> {
    const { subscriptions } = this.#router;
    const request = { max, waitMs: 0, leaseMs: undefined, consumer: 'c' };
    const got = await subscriptions.receive(ann, 'audit', request, new AbortController().signal);
    await subscriptions.settle(ann, 'audit', { ...noLeases, ack: got.map(({ lease }) => lease) });
  }

  async lists() {
    const { subscriptions } = this.#router;
    const limit = 20;
    const namesOf = (items: readonly { id: string }[]) =>
      [...this.#ids].flatMap(([name, id]) => (items.some((one) => one.id === id) ? name : []));
    return {
      ready: namesOf((await subscriptions.browse(ann, 'audit', { state: 'ready', limit })).items),
      finished: namesOf((await subscriptions.finished(ann, 'audit', { limit })).items),
      latest: namesOf(await this.#router.latest(ann, { subscription: 'audit', limit, since: 0 })),
    };
  }

  /** The state of a message in the subscription, followed by its events. */
  async status(name: string): Promise<string[]> {
    const status = await this.#router.messageStatus(ann, this.#ids.get(name)!, { history: true });
    return status.groups.flatMap(({ state, events }) => [
      state,
      ...events!.map(({ type }) => type),
    ]);
  }

  delete(name: string): Promise<unknown> {
    return this.#router.subscriptions.deleteMessage(ann, 'audit', this.#ids.get(name)!);
  }
}

test('no list shows the earlier messages of an added filter', () =>
  withRuntime(async (rig) => {
    const audit = await Audit.create(rig, ['t/a']);
    await audit.publish('a1', 'b1', 'a2', 'a3', 'b2', 'a4');
    await audit.ack(2);
    await audit.change(['t/a', 't/b']);
    await audit.publish('b3');
    assert.equal(await audit.lists(), {
      ready: ['a3', 'a4', 'b3'],
      finished: ['a1', 'a2'],
      latest: ['a1', 'a2', 'a3', 'a4', 'b3'],
    });
    assert.equal([await audit.status('b1'), await audit.status('b2')], [[], []]);
    assert.is(await refusalOf(audit.delete('b2')), 'message_not_found');

    await audit.ack(9);
    assert.equal((await audit.lists()).finished, ['a1', 'a2', 'a3', 'a4', 'b3']);
  }));

test('the backlog of a removed filter can be read and deleted, but not its finished messages', () =>
  withRuntime(async (rig) => {
    const audit = await Audit.create(rig, ['t/a', 't/b']);
    await audit.publish('a1', 'b1', 'a2', 'b2');
    await audit.ack(2);
    await audit.change(['t/a']);
    await audit.publish('b3', 'a3');
    assert.equal(await audit.lists(), {
      ready: ['a2', 'b2', 'a3'],
      finished: ['a1'],
      latest: ['a1', 'a2', 'b2', 'a3'],
    });
    assert.equal([await audit.status('b1'), await audit.status('b2')], [[], ['ready']]);

    await audit.delete('b2');
    assert.equal((await audit.lists()).ready, ['a2', 'a3']);
  }));

test('a filter that replaces a wider one keeps its finished messages listed', () =>
  withRuntime(async (rig) => {
    const audit = await Audit.create(rig, ['t/#']);
    await audit.publish('a1', 'b1');
    await audit.ack(2);
    await audit.change(['t/a']);
    assert.equal((await audit.lists()).finished, ['a1']);
    assert.equal(await audit.status('a1'), ['acked', 'acked']);
  }));

test('the history of a message that only a seek delivers begins with that seek', () =>
  withRuntime(async (rig) => {
    const audit = await Audit.create(rig, ['t/a']);
    await audit.publish('a1', 'b1', 'a2');
    await audit.ack(2);
    await audit.change(['t/a', 't/b']);
    await rig.router.subscriptions.seek(ann, 'audit', 'earliest');
    assert.equal(await audit.status('b1'), ['ready', 'again']);
    assert.equal(await audit.status('a2'), ['ready', 'acked', 'again']);
    assert.equal((await audit.lists()).latest, ['a1', 'b1', 'a2']);
  }));

test.run();
