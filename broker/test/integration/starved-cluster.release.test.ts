import * as assert from 'uvu/assert';
import { throttle } from '../../bench/overload/throttle.ts';
import { keepRealFailureTimers } from '../rig/cluster/failure-timers.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...zookeeperPackages));
keepRealFailureTimers();

const isStarved = ({ output }: { output: string }) =>
  output.lastIndexOf('short of CPU') > output.lastIndexOf('enough CPU');

test('nodes that are short of CPU wait longer for a frozen peer, and then replace it', () =>
  withCluster(
    async (rig) => {
      const first = rig.nodes.get('n1')!;
      const second = rig.nodes.get('n2')!;
      using _first = throttle(first.pid, 0.15);
      using _second = throttle(second.pid, 0.15);
      await waitUntil('both nodes are starved', () => [first, second].every(isStarved), slowly);

      const loggedBefore = first.output.length;
      process.kill(rig.nodes.get('n3')!.pid, 'SIGSTOP');
      const isReplaced = async () =>
        (await rig.map('n1')).partitions.every(({ leader }) => leader === 'n1' || leader === 'n2');
      await waitUntil('the others lead', isReplaced, slowly);

      assert.not.match(first.output.slice(loggedBefore), 'Nothing came for 1500 ms');
    },
    { logLevel: 'info' },
  ));

test.run();
