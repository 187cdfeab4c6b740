import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ServeSettings } from '../../serve/node-options.ts';
import type { ChildNode } from '../start-child-node.ts';
import { ClusterMembers } from './cluster-members.ts';

/** A node that ends when it is told to. */
class FakeNode implements ChildNode {
  get addresses() {
    return [this.address];
  }

  readonly address = 'http://127.0.0.1:7470';
  readonly pid = 4711;
  readonly wasStopped = () => false;
  readonly #end = Promise.withResolvers<void>();
  readonly ended = this.#end.promise;
  #reason: string | undefined;

  readonly endReason = (): string | undefined => this.#reason;

  async stop(): Promise<void> {
    await this.fail('stopped');
  }

  async release(): Promise<void> {}

  fail(reason: string): Promise<void> {
    this.#reason = reason;
    this.#end.resolve();
    return this.ended;
  }
}

function given(...names: readonly string[]) {
  const reported: string[] = [];
  const nodes = names.map(() => new FakeNode());
  const members = new ClusterMembers(
    names.map((name, index) => ({
      settings: {
        node: name,
        store: `mysql://ana:hush@db/c_${name}`,
        listen: nodes[index]!.addresses as readonly string[],
      } as ServeSettings,
      node: nodes[index]!,
    })),
    {
      secret: { file: 'secret' },
      lost: (...sentences) => void reported.push(...sentences),
      spawned: () => {},
      serves: async () => {},
    },
  );
  return { members, nodes, reported };
}

test('the exit of a node is reported with its restart command, and the last exit ends the cluster', async () => {
  const { members, nodes, reported } = given('n1', 'n2');
  await nodes[0]!.fail('no power');
  await nodes[1]!.fail('no disk');
  assert.match((await members.over).message, 'No node is left; the last was n2: no disk');
  assert.equal(reported, [
    'n1 is down, the others continue: no power',
    `to start it again: ${members.commands.get('n1')}`,
    'n2 is down, and no node is left: no disk',
  ]);
});

test("the restart command names the node's database, but not its password", () => {
  const command = given('n1', 'n2').members.commands.get('n2')!;
  assert.match(command, 'CHASQUI_NODE_STORE=mysql://ana:PASSWORD@db/c_n2 chasqui serve ');
  assert.not.match(command, 'hush');
});

test('a node that runs is not started a second time', async () => {
  const { members } = given('n1', 'n2');
  const refusal = await members.start('n1').catch((error: Error) => error.message);
  assert.is(refusal, 'n1 still runs, as process 4711, and may respond again.');
});

test('a node that the user stops is not reported as lost, and the last one is not stopped', async () => {
  const { members, reported } = given('n1', 'n2');
  await members.end('n1', 'stop');
  const refusalOf = (name: string) =>
    members.end(name, 'stop').catch((error: Error) => error.message);
  assert.is(await refusalOf('n1'), 'n1 does not run.');
  assert.is(await refusalOf('n2'), 'n2 is the last node that runs. Quit to stop the cluster.');
  assert.equal([members.runs('n1'), members.runs('n2'), reported], [false, true, []]);
});

test('a planned stop reports no lost nodes', async () => {
  const { members, reported } = given('n1', 'n2');
  await members.stop();
  assert.equal(reported, []);
});

test.run();
