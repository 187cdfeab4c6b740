import * as assert from 'uvu/assert';
import { controllerSettings } from '../../core/cluster/controller/controller-view.ts';
import { zookeeperPackages } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { ControllerDriver } from '../controller-driver.ts';
import type { ClusterRecord } from '../coordinator.ts';
import { ContractProcess } from '../test/contract-process.ts';
import { type Coordinators, withCoordinators } from './test/with-coordinators.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const cluster: ClusterRecord = { id: 'c', partitions: 31, copies: 3, minInSync: 2 };
const all = Array.from({ length: 32 }, (_, partition) => partition);
const decideMs = 20;
/** Settings without the wait for log reports, because these tests send none. */
const settings = { ...controllerSettings, logsWithinMs: 0 };

interface Member {
  readonly process: ContractProcess;
  readonly driver: ControllerDriver;
  stop(): void;
}

/** Registers a process that runs a `ControllerDriver`. */
async function join({ connect, until }: Coordinators, node: string): Promise<Member> {
  const process = new ContractProcess(node, connect(node), until);
  const driver = new ControllerDriver({ coordinator: process.coordinator, cluster, settings });
  process.coordinator.open((event) => {
    process.events.push(event);
    driver.handleEvent(event, performance.now());
  });
  driver.registered(await process.join(), performance.now());
  for (const partition of all) {
    process.coordinator.watch(partition);
  }
  const timer = setInterval(() => driver.tick(performance.now()), decideMs);
  const stop = () => {
    clearInterval(timer);
    process.coordinator.close();
  };
  return { process, driver, stop };
}

async function withMembers(
  body: (members: Member[], coordinators: Coordinators) => Promise<void>,
): Promise<void> {
  await withCoordinators({}, async (coordinators) => {
    const members: Member[] = [];
    try {
      for (const node of ['a', 'b', 'c']) {
        members.push(await join(coordinators, node));
      }
      await body(members, coordinators);
    } finally {
      for (const member of members) {
        member.stop();
      }
    }
  });
}

/** Returns the leader of each partition, as this member last saw it. */
const leaders = ({ process }: Member) =>
  all.map(
    (partition) =>
      process.eventsOf('record').findLast((event) => event.partition === partition)?.versioned
        .record.leader ?? 'nobody',
  );

test('a cluster is created through ZooKeeper, and a new controller elects the missing leaders', () =>
  withMembers(async (members, { until }) => {
    for (const each of members) {
      await until('all partitions are led', () => !leaders(each).includes('nobody'));
      assert.ok(each.process.eventsOf('placement').length > 0);
    }
    const controller = members.find(({ driver }) => driver.hasSeat)!;
    assert.is(members.filter(({ driver }) => driver.hasSeat).length, 1);
    const gone = controller.process.node;
    assert.ok(leaders(controller).includes(gone));
    controller.stop();
    for (const each of members.filter((member) => member !== controller)) {
      await until(
        'none is led by who is gone',
        () => !leaders(each).includes(gone) && !leaders(each).includes('nobody'),
      );
    }
  }));

test('a controller whose session ends decides nothing until it has the seat again, and what it decided stands', () =>
  withMembers(async (members, { until, expire }) => {
    const others = () => members.filter(({ driver }) => !driver.hasSeat);
    for (const each of members) {
      await until('all partitions are led', () => !leaders(each).includes('nobody'));
    }
    const controller = members.find(({ driver }) => driver.hasSeat)!;
    await expire(controller.process.coordinator);
    await until(
      'another one has the seat',
      () => others().includes(controller) && others().length === 2,
    );
    const incarnation = () => controller.process.last('registered')?.incarnation;
    await until('it is back', () => incarnation() !== undefined);
    const { process } = members.find(({ driver }) => driver.hasSeat)!;
    await until('what it led in its old session is led by somebody who lives', () => {
      const live = members.map((member) => process.sees(member.process.node)?.incarnation);
      return all.every((partition) => {
        const last = process.eventsOf('record').findLast((event) => event.partition === partition);
        return live.includes(last?.versioned.record.leaderIncarnation);
      });
    });
  }));

test.run();
