import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseScenario, runScenario } from '../../replication/scenario.ts';
import { ClusterScenario } from './cluster-scenario.ts';

interface Cut {
  readonly name: string;
  readonly nodes: number;
  readonly zones?: string;
  readonly commands: string;
}

// The controller is n1, which also leads the catalog. The replicas of the only data partition are
// n4, n5 and n1 among five nodes, and n4, n5 and n6 among six. With zones they are n2, n4 and n5.
// The first of them leads.
const cuts: readonly Cut[] = [
  {
    name: 'the controller leads a partition, and is cut from its followers',
    nodes: 5,
    commands: 'let n1 lead through n1\npass 2000 ms\ncut n1 from n4 n5',
  },
  {
    name: 'a leader is cut from the controller and its other follower',
    nodes: 5,
    commands: 'cut n4 from n1 n5',
  },
  {
    name: 'a leader and the controller are both cut from the followers',
    nodes: 6,
    commands: 'cut n4 from n5 n6\ncut n1 from n5 n6',
  },
  {
    name: 'a leader is cut from its followers, and the controller from both members that remain',
    nodes: 6,
    commands: 'cut n4 from n5 n6\ncut n1 from n4 n6',
  },
  {
    name: 'the controller is cut from all other zones',
    nodes: 5,
    zones: 'a a a b c',
    commands: 'cut n1 from n4 n5',
  },
  {
    name: 'the controller is cut from its followers in other zones',
    nodes: 5,
    zones: 'a a b b c',
    commands: 'cut n1 from n3 n5',
  },
];

for (const { name, nodes, zones, commands } of cuts) {
  test(`all partitions take sends again within 9 s, and keep their leaders, if ${name}`, async () => {
    const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
    const scenario = parseScenario(`
      cluster of ${nodes}, 3 copies, 2 in sync
      ${zones === undefined ? '' : `the zones are ${zones}`}
      start ${names.join(' ')}
      wait until all is in sync
      create orders through n1
      pass 6000 ms
      ${commands}
      for 8 s no change in controller
      within 1 s refusing is none
      for 20 s no change in refusing elections controller
      carol sends 1 to orders through n2
      pass 500 ms
      carol sends 1 to orders through n2
      heal
      wait until all is in sync\ntrace:`);
    const world = new ClusterScenario();
    await runScenario({ ...scenario, trace: world.trace }, world);
    // A node without a replica may learn of the new leader only from the failure of its first send.
    assert.ok(
      world.trace.includes('carol sends to orders through n2: 2 confirmed'),
      world.trace.join('\n'),
    );
  });
}

test.run();
