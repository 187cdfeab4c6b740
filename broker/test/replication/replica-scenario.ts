import { controllerSettings } from '../../core/cluster/controller/controller-view.ts';
import { proposeChosenLeader } from '../../core/cluster/controller/elect-leader.ts';
import { beginMove } from '../../core/cluster/controller/move-replicas.ts';
import { Random } from '../simulation/random.ts';
import type { CoordinatorState } from './model-coordinator.ts';
import { ReplicaCluster } from './replica-cluster.ts';
import type { ReplicaNode } from './replica-node.ts';
import { calmProfile, type ReplicaProfile } from './replica-profile.ts';
import { type CommandRule, ScenarioError, type ScenarioWorld } from './scenario.ts';

/** The timeout of each wait in a scenario. */
const patienceMs = 30_000;

/** Runs scenarios on the replicas of one partition, without random faults and with all checks. */
export class ReplicaScenario implements ScenarioWorld {
  readonly trace: string[] = [];
  #cluster: ReplicaCluster | undefined;
  #backup: CoordinatorState | undefined;

  readonly rules: readonly CommandRule[] = [
    {
      pattern: 'cluster of COUNT, COPIES copies, MIN in sync',
      run: (...given) => this.#build(given, 'whole'),
    },
    {
      pattern: 'cluster of COUNT, COPIES copies, MIN in sync, grown from one',
      run: (...given) => this.#build(given, 'alone'),
    },
    { pattern: 'start MANY', run: (names) => this.#each(names, (node) => node.start()) },
    { pattern: 'crash MANY', run: (names) => this.#each(names, (node) => node.crash(false)) },
    { pattern: 'stop MANY', run: (names) => this.#each(names, (node) => node.crash(true)) },
    { pattern: 'pause MANY', run: (names) => this.#each(names, (node) => node.pause()) },
    { pattern: 'resume MANY', run: (names) => this.#each(names, (node) => node.resume()) },
    { pattern: 'wipe NODE', run: (name) => this.#node(name).disk.wipe(`${name}#another`) },
    { pattern: 'copy disk of NODE', run: (name) => this.#node(name).copyDisk() },
    { pattern: 'put copy back on NODE', run: (name) => this.#node(name).rollBack(0) },
    {
      pattern: 'write COUNT on NODE',
      run: (count, name) => this.#write(Number(count), this.#node(name)),
    },
    { pattern: 'cut NODE -> NODE', run: (from, to) => this.#built.network.cut(from!, to!) },
    { pattern: 'mend all', run: () => this.#built.network.mendAll() },
    { pattern: 'expire session of NODE', run: (name) => this.#node(name).loseSession() },
    { pattern: 'cut NODE from coordinator', run: (name) => this.#node(name).cutSession() },
    { pattern: 'reconnect NODE', run: (name) => this.#node(name).reconnect() },
    { pattern: 'lose answers of coordinator', run: () => this.#loseResponses(1) },
    { pattern: 'lose no answers', run: () => this.#loseResponses(0) },
    { pattern: 'move to MANY', run: (names) => this.#move(names!.split(' ')) },
    { pattern: 'give lead to NODE', run: (name) => this.#giveLead(name!) },
    { pattern: 'back coordinator up', run: () => this.#backUp() },
    { pattern: 'restore coordinator', run: () => this.#built.coordinator.restore(this.#backup!) },
    { pattern: 'expect quarantine', run: () => this.#expectQuarantine() },
    { pattern: 'pass MS ms', run: (ms) => this.#built.runUntil(this.#built.time.now + Number(ms)) },
    {
      pattern: 'wait until NODE serves',
      run: (name) => this.#wait(() => this.#built.servingLeader?.name === name),
    },
    {
      pattern: 'wait until nobody leads',
      run: () => this.#wait(() => this.#record.leader === undefined),
    },
    {
      pattern: 'wait until in sync MANY',
      run: (names) => this.#wait(() => this.#inSync === names),
    },
    {
      pattern: 'wait until NODE steps down',
      run: (name) => this.#wait(() => !this.#node(name).machine?.leading),
    },
    { pattern: 'wait until NODE is down', run: (name) => this.#wait(() => !this.#node(name).isUp) },
    {
      pattern: 'wait until NODE is quarantined',
      run: (name) => this.#wait(() => this.#roleOf(name) === 'quarantined'),
    },
    {
      pattern: 'wait until committed COUNT',
      run: (count) => this.#wait(() => this.#committed === Number(count)),
    },
    {
      pattern: 'wait until NODE has COUNT',
      run: (name, count) => this.#wait(() => this.#ends(name!) === `${count} ${count}`),
    },
    {
      pattern: 'wait until NODE has the seat',
      run: (name) => this.#wait(() => this.#node(name).hasSeat),
    },
    {
      pattern: 'expect committed COUNT',
      run: (count) => this.#expect(String(this.#committed), count!),
    },
    {
      pattern: 'expect leader NODE',
      run: (name) => this.#expect(this.#record.leader ?? 'nobody', name!),
    },
    {
      pattern: 'expect replicas MANY',
      run: (names) => this.#expect(this.#record.replicas.join(' '), names!),
    },
    { pattern: 'expect in sync MANY', run: (names) => this.#expect(this.#inSync, names!) },
    {
      pattern: 'expect minInSync COUNT',
      run: (count) => this.#expect(String(this.#record.minInSync), count!),
    },
  ];

  get #built(): ReplicaCluster {
    if (this.#cluster === undefined) {
      throw new ScenarioError('begin with `cluster of …`');
    }
    return this.#cluster;
  }

  get #record() {
    return this.#built.versioned.record;
  }

  get #committed(): number {
    return this.#built.checker.committed.length;
  }

  get #inSync(): string {
    return this.#record.inSync
      .map(({ node }) => node)
      .sort()
      .join(' ');
  }

  #build([nodes, copies, minInSync]: readonly string[], begins: ReplicaProfile['begins']): void {
    const profile: ReplicaProfile = {
      ...calmProfile,
      nodes: Number(nodes),
      copies: Number(copies),
      minInSync: Number(minInSync),
      begins,
      controller: { ...controllerSettings, preferAfterMs: 900_000 },
    };
    this.#cluster = new ReplicaCluster(profile, new Random(1), (text) => this.trace.push(text));
  }

  #node(name: string | undefined): ReplicaNode {
    const node = this.#built.nodes.get(name!);
    if (node === undefined) {
      throw new ScenarioError(`there is no node ${name}`);
    }
    return node;
  }

  /**
   * Acts on the nodes one by one. Time passes in between, which makes the order of events fixed.
   */
  #each(names: string | undefined, act: (node: ReplicaNode) => void): void {
    for (const name of names!.split(' ')) {
      act(this.#node(name));
      this.#built.runUntil(this.#built.time.now + 100);
    }
  }

  #write(count: number, node: ReplicaNode): void {
    for (let written = 0; written < count; written++) {
      node.write();
    }
  }

  #loseResponses(lostResponse: number): void {
    this.#built.coordinator.faults = { ...this.#built.coordinator.faults, lostResponse };
  }

  #backUp(): void {
    this.#backup = this.#built.coordinator.now;
  }

  #expectQuarantine(): void {
    this.#built.quarantined = () => {};
  }

  #move(target: readonly string[]): void {
    this.#built.coordinator.propose(
      0,
      beginMove(this.#built.versioned, target, 'an operator moves'),
      undefined,
    );
  }

  /** Changes the leader as `cluster lead` does, and waits until the new one serves. */
  #giveLead(name: string): void {
    const { coordinator, versioned } = this.#built;
    const live = coordinator.now.nodes.get(name)!;
    const proposal = proposeChosenLeader(versioned, name, live, `lead ${versioned.version}`);
    if (proposal === undefined) {
      throw new ScenarioError(`${name} is not in sync`);
    }
    coordinator.propose(0, proposal, undefined);
    this.#wait(() => this.#built.servingLeader?.name === name);
  }

  #roleOf(name: string | undefined): string | undefined {
    return this.#node(name).machine?.role;
  }

  /** A node's commit position and log end, as text. */
  #ends(name: string): string {
    const log = this.#node(name).machine?.log;
    return `${log?.committed} ${log?.writeEnd}`;
  }

  #wait(isSo: () => boolean): void {
    const until = this.#built.time.now + patienceMs;
    while (!isSo()) {
      if (this.#built.time.now > until) {
        throw new ScenarioError(`not so after ${patienceMs} ms: ${JSON.stringify(this.#record)}`);
      }
      this.#built.step();
    }
  }

  #expect(is: string, expected: string): void {
    if (is !== expected) {
      throw new ScenarioError(`it is ${is}`);
    }
  }
}
