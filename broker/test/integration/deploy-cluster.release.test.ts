import * as assert from 'uvu/assert';
import { commandsOf, outputOf } from '../deploy/follow-guide.ts';
import { withMachines } from '../deploy/with-machines.ts';
import { runCommands } from '../readme/run-commands.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('three machines with their own ZooKeeper become a cluster with closed registration, as the guide says', () =>
  withMachines(async ({ shell, here }) => {
    await runCommands(shell, commandsOf('Your own ZooKeeper or CA'), here);

    const status = await outputOf(
      shell,
      here('ssh -qt root@10.0.0.1 chasqui cluster status --wait'),
    );
    assert.match(status, 'zone1 (n1), zone2 (n2), zone3 (n3)');

    const there = '--url https://10.0.0.1:7470 --ca certs/ca.pem';
    const refused = await shell.run(
      here(`echo 'correct horse' | chasqui register eve --password-stdin ${there}`),
    );
    assert.match(refused.output, /\(registration_closed\)/);
  }));

test.run();
