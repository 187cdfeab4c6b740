import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseScenario, runScenario } from '../../replication/scenario.ts';
import { ClusterScenario } from './cluster-scenario.ts';

interface Shape {
  readonly nodes?: number;
  readonly copies?: number;
  readonly minInSync?: number;
}

/**
 * Starts a cluster whose catalog and controller are on n1, runs the commands, and returns the
 * clients' lines.
 */
async function run(
  commands: string,
  { nodes = 3, copies = nodes, minInSync = 2 }: Shape = {},
): Promise<string[]> {
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const start = `
    cluster of ${nodes} and 0 to come, ${copies} copies, ${minInSync} in sync, ${nodes} partitions
    start ${names.join(' ')}
    wait until all is in sync
    let n1 lead the catalog
    create orders through n1
    pass 3000 ms`;
  const world = new ClusterScenario();
  await runScenario(
    { ...parseScenario(`${start}\n${commands}\ntrace:`), trace: world.trace },
    world,
  );
  return world.trace.filter((line) => line.startsWith('carol'));
}

const confirmed = (node: string, numbers: string) =>
  `carol sends to orders through ${node}: ${numbers} confirmed`;

for (const from of ['n2 n3', 'n2 n3 ZooKeeper']) {
  test(`a node that is cut from ${from} refuses work within 5 s, and returns by itself`, async () => {
    const lines = await run(`
      cut n1 from ${from}
      for 2 s no change in ready
      within 3 s ready is n2 n3
      within 1 s leading is n2 n3
      carol sends 1 to orders through n1
      carol sends 1 to orders through n2
      for 20 s no change in ready elections
      heal
      within 3 s ready is n1 n2 n3
      for 5 s no change in ready
      within 1 s accused is n1
      carol sends 1 to orders through n1`);
    assert.match(lines[0]!, /shutting_down$/);
    assert.equal(lines.slice(1), [confirmed('n2', '2'), confirmed('n1', '3')]);
  });
}

test('a node that is cut only from ZooKeeper refuses work after the others have removed it', async () => {
  await run(`
    cut n1 from ZooKeeper
    within 4 s leading is n2 n3
    within 9 s ready is n2 n3
    heal
    within 3 s ready is n1 n2 n3`);
});

test('a node that receives from a peer but misses a change of the catalog is cut off, and only then', async () => {
  await run(
    `
    cut n1 from n2
    for 20 s no change in ready elections
    create invoices through n1
    within 9 s ready is n1 n3
    heal
    within 3 s ready is n1 n2 n3`,
    { copies: 1, minInSync: 1 },
  );
});

test('with one replica, the nodes that lose the running catalog leader are cut off, because it can revoke permissions', async () => {
  await run('cut n1 from n2 n3\nwithin 9 s ready is n1', { copies: 1, minInSync: 1 });
});

test('nodes that reach each other stay ready while ZooKeeper is unavailable, also after the catalog has lost its leader', async () => {
  await run(`
    cut n1 from ZooKeeper
    cut n2 from ZooKeeper
    cut n3 from ZooKeeper
    for 20 s no change in ready
    crash n1
    for 20 s no change in ready`);
});

test('nodes that reach each other stay ready when the only replica of the catalog has stopped', async () => {
  await run('stop n1\nfor 20 s no change in ready', { copies: 1, minInSync: 1 });
});

test('the last running node stays ready, and with one replica in sync it serves even without ZooKeeper', async () => {
  const commands = `
    stop n1
    pass 2000 ms
    stop n2
    for 20 s no change in ready
    cut n3 from ZooKeeper
    for 20 s no change in ready
    carol sends 1 to orders through n3`;
  assert.equal(await run(commands, { minInSync: 1 }), [confirmed('n3', '1')]);
  await run('stop n1\nstop n2\nfor 20 s no change in ready');
});

test('a node that restarts or stalls for a second cuts nobody off', async () => {
  for (const nodes of [2, 3]) {
    const commands = `
      pause n1
      pass 1000 ms
      resume n1
      for 10 s no change in ready elections
      crash n1
      for 2 s no change in ready
      start n1
      wait until n1 is up
      within 1 s ready is ${nodes === 2 ? 'n1 n2' : 'n1 n2 n3'}
      for 10 s no change in ready`;
    await run(commands, { nodes });
  }
});

for (const cut of ['cut n1 from n2', 'cut the way from n1 to n2', 'cut the way from n2 to n1']) {
  test(`after "${cut}" the third node leads everything for good, and all three serve`, async () => {
    const lines = await run(`
      ${cut}
      create invoices through n1
      for 3 s no change in ready
      within 3 s leading is n3
      for 60 s no change in ready elections controller
      carol sends 1 to orders through n1
      carol sends 1 to orders through n2`);
    assert.equal(lines, [confirmed('n1', '1'), confirmed('n2', '2')]);
  });
}

for (const [closed, others] of Object.entries({ n1: 'n2 n3', n2: 'n1 n3' })) {
  test(`${closed} leads nothing while its peer port is closed, and all three serve`, async () => {
    const lines = await run(`
      close the port of ${closed}
      within 8 s leading is ${others}
      for 30 s no change in ready elections
      carol sends 1 to orders through n1
      carol sends 1 to orders through n2`);
    assert.equal(lines, [confirmed('n1', '1'), confirmed('n2', '2')]);
  });
}

test('with one replica in sync, a node without a peer strands no partition, even if it led the catalog', async () => {
  const commands = `
    meanwhile carol sends 1 to orders through n1
    cut n1 from n2 n3
    within 5 s leading is n2 n3
    within 8 s ready is n2 n3`;
  await run(commands, { minInSync: 1 });
});

for (const catalogLeader of ['n1', 'n2']) {
  test(`of two nodes with one replica in sync and a broken link, one serves everything (catalog on ${catalogLeader})`, async () => {
    const commands = `
      let ${catalogLeader} lead the catalog
      cut n1 from n2
      within 9 s ready is ${catalogLeader}
      within 3 s leading is ${catalogLeader}
      for 30 s no change in ready elections
      carol sends 1 to orders through ${catalogLeader}`;
    assert.equal(await run(commands, { nodes: 2, minInSync: 1 }), [confirmed(catalogLeader, '1')]);
  });
}

test('the survivor of two nodes with one replica in sync takes everything over without being cut off', async () => {
  await run('crash n1\nwithin 2 s leading is n2\nfor 20 s no change in ready', {
    nodes: 2,
    minInSync: 1,
  });
});

test('the survivor of three nodes with one replica in sync serves when the sessions of the others have ended', async () => {
  const commands = `
    crash n1
    crash n2
    pass 11000 ms
    within 1 s ready is n3
    carol sends 1 to orders through n3`;
  assert.equal(await run(commands, { minInSync: 1 }), [confirmed('n3', '1')]);
});

test('two nodes that need each other hold no elections while their link is broken', async () => {
  await run('cut n1 from n2\nfor 30 s no change in elections\nwithin 1 s ready is n1', {
    nodes: 2,
  });
});

test.run();
