import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ContractNode, testPeerNetwork } from '../../peers/test/peer-network-contract.ts';
import { ModelNetwork } from '../replication/model-network.ts';
import { ModelPeerNetwork, type StreamMessage } from './model-peer-network.ts';
import { ProcessTime } from './process-time.ts';
import { Random } from './random.ts';
import { VirtualTime } from './virtual-time.ts';

/** Number of virtual-time steps after which a wait fails. */
const stepsMax = 100_000;

testPeerNetwork({
  name: 'the model',
  with: async (body) => {
    const random = new Random(1);
    const time = new VirtualTime(0, random);
    const calm = { delayMs: 10, lost: 0, doubled: 0, reorders: false };
    const streams = new ModelNetwork<StreamMessage>(time, random, calm);
    const model = new ModelPeerNetwork(streams, random, { unreachableMs: 100, brokenSnapshot: 0 });
    const join = (name: string): ContractNode & { readonly process: ProcessTime } => {
      const process = new ProcessTime(time);
      const received: string[] = [];
      const node = {
        network: model.connect(name, process),
        process,
        received,
        handleCall: () => Promise.resolve(0),
        snapshot: async function* () {},
      } as ContractNode & { readonly process: ProcessTime };
      node.network.open({
        receive: (from, partition, { type }) => received.push(`${from} ${partition} ${type}`),
        connected: (other) => received.push(`connected ${other}`),
        disconnected: (other) => received.push(`disconnected ${other}`),
        answer: (...asked) => node.handleCall(...asked),
        snapshot: (partition, follower) => node.snapshot(partition, follower),
      });
      node.network.know(new Map([...'ab'].map((other) => [other, ''])));
      return node;
    };
    const until = async (what: string, isSo: () => boolean) => {
      for (let steps = 0; !isSo(); steps++) {
        assert.ok(steps < stepsMax, `gave up waiting until ${what}`);
        await new Promise((resolve) => setImmediate(resolve));
        if (!time.isEmpty) {
          time.step();
        }
      }
    };
    const a = join('a');
    const b = join('b');
    const kill = async () => {
      b.process.die();
      model.leave('b', true);
    };
    await body({ a, b, until, kill });
  },
});

test.run();
