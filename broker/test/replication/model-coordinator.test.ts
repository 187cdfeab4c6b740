import { test } from 'uvu';
import {
  type CoordinatorKind,
  testCoordinatorContract,
} from '../../coordinator/test/coordinator-contract.ts';
import { Random } from '../simulation/random.ts';
import { VirtualTime } from '../simulation/virtual-time.ts';
import { ModelCoordinator } from './model-coordinator.ts';
import { ModelCoordinatorClient } from './model-coordinator-client.ts';

const stepsMax = 10_000;

const kind: CoordinatorKind = {
  async withCluster(body) {
    const random = new Random(1);
    const time = new VirtualTime(0, random);
    const faults = { delayMs: 10, staleRead: 0, lostResponse: 0, sessionTimeoutMs: 1_000 };
    const model = new ModelCoordinator(time, random, faults, {}, { changed: () => {} });
    await body({
      connect: (node) => new ModelCoordinatorClient(node, model),
      async until(what, condition) {
        for (let steps = 0; !condition(); steps++) {
          if (time.isEmpty || steps === stepsMax) {
            throw new Error(`it never comes that ${what}`);
          }
          time.step();
        }
      },
      async expire(coordinator, between) {
        const client = coordinator as ModelCoordinatorClient;
        client.expire();
        await between?.();
        client.mend();
      },
    });
  },
};

testCoordinatorContract(test, kind);

test.run();
