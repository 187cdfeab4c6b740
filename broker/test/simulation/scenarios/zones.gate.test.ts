import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseScenario, runScenario } from '../../replication/scenario.ts';
import { ClusterScenario } from './cluster-scenario.ts';

/** Runs the commands, checks the whole cluster, and returns the totals of the sends. */
async function run(commands: string): Promise<string> {
  const world = new ClusterScenario();
  const scenario = parseScenario(`${commands}\ndrain every queue through every node\ntrace:`);
  await runScenario({ ...scenario, trace: world.trace }, world);
  return world.trace.at(-1)!;
}

const allConfirmed = (count: number) =>
  `all is drained: of what was sent ${count} are confirmed, 0 unknown, 0 refused`;

/** The commands that start a cluster in these zones. Zone a has the controller. */
function clusterIn(zones: string): string {
  const names = zones.split(' ').map((_, index) => `n${index + 1}`);
  return `
    cluster of ${names.length} and 0 to come, 3 copies, 2 in sync, 5 partitions
    the zones are ${zones}
    start ${names.join(' ')}
    wait until 3 zones have a copy of everything
    create orders through n1
    carol sends 5 to orders through n1
    pass 6000 ms`;
}

// The limits are those of a single lost node, which is the first layout. A session in ZooKeeper
// would end after 3 s.
for (const zones of ['a b c', 'a a b c', 'a a a b c']) {
  const lost = zones.split(' ').flatMap((zone, index) => (zone === 'a' ? `n${index + 1}` : []));
  const last = `n${zones.split(' ').length}`;
  test(`a cluster in the zones ${zones} serves within a second after zone a is killed`, async () => {
    const totals = await run(`${clusterIn(zones)}
      kill zone a
      within 1000 ms all serve without zone a
      carol sends 5 to orders through ${last}
      pass 4000 ms
      bob takes 10 of orders at ${last}
      start ${lost.join(' ')}
      wait until 3 zones have a copy of everything`);
    assert.is(totals, allConfirmed(10));
  });
}

for (const from of ['its peers', 'its peers and ZooKeeper']) {
  test(`a large zone that is cut off ${from} refuses work as soon as a node would, and the small zones serve`, async () => {
    const totals = await run(`${clusterIn('a a a b c')}
      let n1 lead the catalog
      cut zone a off ${from}
      within 5 s ready is n4 n5
      within 1000 ms all serve without zone a
      carol sends 5 to orders through n5
      for 8 s no change in elections controller ready
      heal
      within 5 s ready is n1 n2 n3 n4 n5
      wait until 3 zones have a copy of everything`);
    assert.is(totals, allConfirmed(10));
  });
}

test('a cluster whose nodes restart with zones moves its replicas under load, and then survives a zone', async () => {
  const restarts = ['n1', 'n2', 'n3', 'n4', 'n5'].map(
    (name) => `stop ${name}\nstart ${name}\nwait until all is in sync`,
  );
  const totals = await run(`
    cluster of 3 and 2 to come, 3 copies, 2 in sync, 5 partitions
    start n1 n2 n3
    wait until all is in sync
    create orders through n1
    start n4 n5
    pass 3000 ms
    the zones are b b c a a
    ${restarts.join('\n')}
    meanwhile carol sends 40 one by one to orders through n3
    wait until 3 zones have a copy of everything
    wait until everyone is answered
    pass 6000 ms
    power fails in zone a
    within 2900 ms all serve without zone a
    carol sends 5 to orders through n1
    start n4 n5
    wait until all is in sync`);
  assert.is(totals, allConfirmed(45));
});

test('a cluster that began with one replica gets three under load, and then survives the loss of any disk', async () => {
  const totals = await run(`
    cluster of 1 and 2 to come, 1 copies, 1 in sync, 5 partitions
    the zones are a b c
    start n1
    wait until all is in sync
    create orders through n1
    carol sends 30 to orders through n1
    start n2 n3
    pass 3000 ms
    expect minInSync 1
    meanwhile carol sends 40 one by one to orders through n2
    raise the copies to 3 through n3
    wait until 3 zones have a copy of everything
    wait until everyone is answered
    pass 6000 ms
    expect minInSync 2
    kill zone a
    wipe n1
    within 1000 ms all serve without zone a
    bob takes 70 of orders at n2
    start n1
    wait until all is in sync`);
  assert.is(totals, allConfirmed(70));
});

test.run();
