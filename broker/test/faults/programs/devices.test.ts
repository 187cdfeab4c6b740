import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ServedNode } from '../cluster/served-node.ts';
import { serversFrom } from './devices.ts';

test("a device's list of servers keeps its length when the cluster shrinks", () => {
  const nodes = ['a', 'b', 'c'].map((host) => ({ host, ports: { mqtt: 1 } }) as ServedNode);
  const hosts = serversFrom(nodes, 3, 4).map(({ host }) => host);
  assert.equal(hosts, ['a', 'b', 'c', 'a']);
});

test.run();
