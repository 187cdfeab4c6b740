import type {
  ClusterRecord,
  Coordinator,
  CoordinatorEvent,
  CoordinatorGuard,
  RecoveryCalls,
  RegistrationOutcome,
} from '../../coordinator/coordinator.ts';
import type { Timeline } from '../../core/cluster/recovery/cluster-timeline.ts';
import type { StoreIdentity } from '../../core/cluster/replica/check-store-identity.ts';
import type {
  PartitionRecord,
  VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import type {
  Proposal,
  ProposalOutcome,
} from '../../core/cluster/replica/replica-inputs-and-effects.ts';
import { copyOf } from '../rig/copy-of.ts';
import { instantMs } from '../simulation/virtual-time.ts';
import {
  absentNodes,
  type CoordinatorState,
  type ModelCoordinator,
  type Registration,
  type Topic,
} from './model-coordinator.ts';

interface Connection {
  isOpen: boolean;
  /** The records that `readPlacement` has fetched on this connection. */
  cached?: ReadonlyMap<number, VersionedRecord>;
}

/** A call that is repeated on each new connection until it gets a response. */
interface Insistent {
  readonly work: () => () => void;
  /** Whether the first result stays valid in a later session. */
  readonly isKept: boolean;
  result: (() => void) | undefined;
}

/** The client of one process to `ModelCoordinator`, across its sessions. */
export class ModelCoordinatorClient implements Coordinator {
  readonly node: string;
  readonly #shared: ModelCoordinator;
  readonly #zone: string | undefined;
  #connection: Connection = { isOpen: true };
  #onEvent: ((event: CoordinatorEvent) => void) | undefined;
  #registration: Registration | undefined;
  /**
   * The incarnation of this session. Undefined before the registration and after the session ends.
   */
  #incarnation: string | undefined;
  #lastIncarnation: string | undefined;
  /**
   * The incarnation that the process knows. It lags if the notification was lost with a connection.
   */
  #notifiedIncarnation: string | undefined;
  #sessions = 1;
  #isOpened = false;
  #isExpired = false;
  /** Sequence of the newest state that this session has seen: it never sees an older one. */
  #seen = 0;
  /** The arrival time of the newest response. Responses keep their order. */
  #respondedAt = 0;
  readonly #watched = new Set<number>();
  /** For each watch that fired: the oldest state that the following read may return. */
  readonly #noticed = new Map<Topic, number>();
  readonly #insistent = new Set<Insistent>();
  #guard: CoordinatorGuard | undefined;
  /** Whether the guard has yet to accept the state that this connection shows. */
  #isUnchecked = false;

  constructor(node: string, shared: ModelCoordinator, zone?: string) {
    this.node = node;
    this.#zone = zone;
    this.#shared = shared;
    shared.clients.add(this);
  }

  readonly recovery: RecoveryCalls = {
    inspect: (respond) => this.#ask(() => this.#shared.view, respond),
    guard: (guard) => {
      this.#guard = guard;
    },
    stamp: (respond) => {
      let stamp: number | undefined;
      const raise = (): ProposalOutcome => {
        stamp = this.#shared.stamp(this.node, this.#incarnation);
        return 'done';
      };
      this.#attempt(raise, (outcome) => respond(outcome === 'done' ? stamp : undefined));
    },
    announce: (announcement, report, respond) =>
      this.#ask(() => {
        const { announced } = this.#shared;
        if (announcement === undefined) {
          announced.delete(this.node);
        } else {
          announced.set(this.node, { announcement, report: report && copyOf(report), owner: this });
        }
        return 'done' as const;
      }, respond),
    request: (request, respond) =>
      this.#ask(() => this.#shared.request(request, this) ?? ('done' as const), respond),
    readReports: ({ id }, respond) => {
      const all = () => [...this.#shared.announced.values()];
      this.#ask(
        () => all().flatMap((one) => (one.announcement.answered === id ? [one.report!] : [])),
        respond,
      );
    },
    recover: (change, respond) => this.#attempt(() => this.#shared.recover(change), respond),
  };

  get isConnected(): boolean {
    return this.#connection.isOpen;
  }

  open(onEvent: (event: CoordinatorEvent) => void): void {
    this.#onEvent = onEvent;
    this.#isOpened = true;
    this.#notifyLater({ type: 'session', state: 'reachable' });
    this.#noticeAll();
  }

  close(): void {
    this.expire();
    this.die();
  }

  /** Ends the process without closing its session, which then times out. */
  die(): void {
    this.#onEvent = undefined;
    this.cut();
    this.#shared.clients.delete(this);
  }

  /** Breaks the connection. The session expires unless it is restored in time. */
  cut(): void {
    // A client that is not open has no connection to lose.
    if (!this.#isOpened || !this.#connection.isOpen) {
      return;
    }
    this.#connection.isOpen = false;
    const { time, faults } = this.#shared;
    const cut = this.#connection;
    time.plan(this.#shared.delay(), () => {
      if (this.#connection === cut) {
        this.#notify({ type: 'session', state: 'suspended' });
      }
    });
    time.plan(faults.sessionTimeoutMs, () => {
      if (this.#connection === cut) {
        this.#expire();
      }
    });
  }

  /** Reconnects: in the old session if it is still alive, otherwise in a new one. */
  mend(): void {
    if (this.#connection.isOpen || this.#onEvent === undefined) {
      return;
    }
    this.#connection = { isOpen: true };
    const goOn = () => {
      const isRegistered = this.#registration === undefined || this.#incarnation !== undefined;
      if (this.#isExpired || !isRegistered) {
        this.#beginSession();
      } else {
        this.#resume();
      }
    };
    const trusts = this.#guard?.();
    this.#isUnchecked = trusts !== undefined;
    if (trusts === undefined) {
      goOn();
      return;
    }
    const connection = this.#connection;
    this.#shared.time.plan(this.#shared.delay(), () => {
      if (!connection.isOpen) {
        return;
      }
      this.#isUnchecked = !trusts(this.#shared.view);
      if (this.#isUnchecked) {
        this.#notifyLater({ type: 'distrusted' });
      } else {
        goOn();
      }
    });
  }

  /** Ends the session on the server. The client learns of it at once. */
  expire(): void {
    if (!this.#isOpened) {
      return;
    }
    this.cut();
    this.#expire();
  }

  register(
    store: StoreIdentity,
    address: string,
    respond: (outcome: RegistrationOutcome) => void,
  ): void {
    this.#insist(() => {
      const incarnation = `${store.storageId}-${store.bootSequence}-${this.#sessions}`;
      const registration = { store, address, zone: this.#zone };
      const outcome = this.#shared.register(this.node, registration, incarnation);
      if (outcome.type === 'registered') {
        this.#registration = registration;
        this.#incarnation = incarnation;
        this.#lastIncarnation = incarnation;
        this.notice('controller', this.#shared.now.sequence);
      }
      // The process may have a newer incarnation by the time this response arrives.
      return () => {
        this.#notifiedIncarnation = this.#lastIncarnation;
        respond(
          outcome.type === 'registered'
            ? { ...outcome, incarnation: this.#lastIncarnation! }
            : outcome,
        );
      };
    });
  }

  poison(storageId: string, respond: () => void): void {
    this.#insist(() => {
      this.#shared.poison(this.node, storageId);
      return respond;
    });
  }

  setDraining(
    node: string,
    isDraining: boolean,
    respond: (outcome: ProposalOutcome) => void,
  ): void {
    this.#attempt(() => {
      this.#shared.drain(node, isDraining);
      return 'done';
    }, respond);
  }

  readCluster(respond: (cluster: ClusterRecord | undefined) => void): void {
    this.#insist(() => {
      const { cluster } = this.#shared.now;
      return () => respond(cluster);
    });
  }

  createCluster(
    cluster: ClusterRecord,
    records: ReadonlyMap<number, PartitionRecord>,
    respond: (outcome: ProposalOutcome) => void,
    history?: Timeline,
  ): void {
    this.#attempt(() => this.#shared.createCluster(cluster, records, history), respond);
  }

  raiseReplicationFactor(
    replicationFactor: number,
    respond: (outcome: ProposalOutcome) => void,
  ): void {
    this.#attempt(() => this.#shared.raiseReplicationFactor(replicationFactor), respond);
  }

  replaceController(controllerEpoch: number): void {
    this.#run(controllerEpoch);
  }

  watch(partition: number): void {
    if (this.#watched.has(partition)) {
      return;
    }
    this.#watched.add(partition);
    this.notice(partition, 0);
  }

  read(
    partition: number,
    isCurrent: boolean,
    respond: (versioned: VersionedRecord | undefined) => void,
  ): void {
    this.#exchange(() => {
      const { records } = this.#readState(0, isCurrent);
      this.#later(() => respond(records.get(partition)));
    });
  }

  readAll(respond: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    this.#exchange(() => {
      const { records } = this.#readState(0, false);
      this.#shared.recordReads += records.size;
      this.#later(() => respond(records));
    });
  }

  readPlacement(respond: (records: ReadonlyMap<number, VersionedRecord>) => void): void {
    this.#ask(() => {
      const { records } = this.#readState(0, false);
      const { cached } = this.#connection;
      const changed = [...records].filter(([partition, one]) => one !== cached?.get(partition));
      this.#shared.recordReads += changed.length;
      this.#connection.cached = records;
      return records;
    }, respond);
  }

  propose(
    partition: number,
    proposal: Proposal,
    respond: (outcome: ProposalOutcome) => void,
    controllerEpoch?: number,
  ): void {
    this.#attempt(() => this.#shared.propose(partition, proposal, controllerEpoch), respond);
  }

  checkVersion(partition: number, version: number, respond: (isCurrent: boolean) => void): void {
    const { time, faults } = this.#shared;
    const once = this.#once(respond);
    time.plan(faults.sessionTimeoutMs, () => once(false));
    this.#exchange(() => {
      const isCurrent = this.#shared.now.records.get(partition)?.version === version;
      this.#later(() => once(isCurrent));
    });
  }

  /** Fires a watch. Changes before the following read are merged into one event. */
  notice(topic: Topic, sequence: number): void {
    if (topic === 'recovery' && this.#guard === undefined) {
      return;
    }
    if (topic === 'cluster' && !this.#shared.wasRaised) {
      return;
    }
    if (this.#onEvent === undefined || (typeof topic === 'number' && !this.#watched.has(topic))) {
      return;
    }
    const expected = this.#noticed.get(topic);
    this.#noticed.set(topic, Math.max(expected ?? 0, sequence));
    if (expected === undefined) {
      this.#later(() => this.#exchange(() => this.#fetch(topic)));
    }
  }

  #fetch(topic: Topic): void {
    const state = this.#readState(this.#noticed.get(topic) ?? 0, false);
    this.#noticed.delete(topic);
    const event = eventOf(topic, state);
    if (event !== undefined) {
      this.#notifyLater(event);
    }
    // A stale server catches up, and then fires its watch.
    const { sequence } = this.#shared.now;
    if (state.sequence < sequence) {
      this.notice(topic, sequence);
    }
    if (topic === 'controller' && state.seat === undefined && this.#incarnation !== undefined) {
      this.#run();
    }
  }

  /** Tries to become the controller. `from` is the epoch of the controller to replace. */
  #run(from?: number): void {
    this.#exchange(() => {
      if (this.#incarnation !== undefined) {
        this.#shared.takeSeat(this.node, this.#incarnation, from);
      }
    });
  }

  #readState(from: number, isCurrent: boolean): CoordinatorState {
    const state = this.#shared.readState(Math.max(from, this.#seen), isCurrent);
    this.#seen = state.sequence;
    return state;
  }

  /** Makes a change. The call or its response may be lost. */
  #attempt(work: () => ProposalOutcome, respond: (outcome: ProposalOutcome) => void): void {
    const { time, faults } = this.#shared;
    const once = this.#once(respond);
    if (!this.#connection.isOpen || this.#isUnchecked) {
      time.plan(this.#shared.delay(), () => once('unknown'));
      return;
    }
    const session = this.#sessions;
    time.plan(faults.sessionTimeoutMs, () => once('unknown'));
    time.plan(this.#shared.delay(), () => {
      if (this.#isExpired || session !== this.#sessions) {
        return;
      }
      const outcome = work();
      this.#seen = this.#shared.now.sequence;
      if (!this.#shared.isHealed && this.#shared.random.chance(faults.lostResponse)) {
        time.plan(this.#shared.delay(), () => once('unknown'));
      } else {
        this.#later(() => once(outcome));
      }
    });
  }

  #once<T>(respond: (value: T) => void): (value: T) => void {
    let hasResponded = false;
    return (value) => {
      if (!hasResponded && this.#onEvent !== undefined) {
        respond(value);
      }
      hasResponded = true;
    };
  }

  #ask<T>(work: () => T, respond: (value: T) => void): void {
    this.#insist(() => {
      const value = work();
      return () => respond(value);
    }, false);
  }

  #insist(work: () => () => void, isKept = true): void {
    const call: Insistent = { work, isKept, result: undefined };
    this.#insistent.add(call);
    this.#try(call);
  }

  #try(call: Insistent): void {
    this.#exchange(() => {
      call.result ??= call.work();
      this.#later(() => {
        if (this.#insistent.delete(call)) {
          call.result!();
        }
      });
    });
  }

  #expire(): void {
    if (this.#isExpired) {
      return;
    }
    this.#isExpired = true;
    this.#shared.removeEphemerals(this);
    // The state may have been replaced, so a response that was on its way is asked for again.
    for (const call of this.#insistent) {
      if (!call.isKept) {
        call.result = undefined;
      }
    }
    if (this.#incarnation !== undefined) {
      this.#shared.expire(this.node, this.#incarnation);
    }
    this.#incarnation = undefined;
  }

  /** Begins a session. A process that was registered registers again first. */
  #beginSession(): void {
    this.#isExpired = false;
    this.#sessions += 1;
    this.#seen = 0;
    this.#notifyLater({ type: 'session', state: 'expired' });
    const registration = this.#registration;
    if (registration === undefined) {
      this.#resume();
      return;
    }
    const { store } = registration;
    const incarnation = `${store.storageId}-${store.bootSequence}-${this.#sessions}`;
    this.#exchange(() => {
      const reason = this.#shared.registerAgain(this.node, registration, incarnation);
      if (reason !== undefined) {
        this.#notifyLater({ type: 'superseded', reason });
        return;
      }
      this.#incarnation = incarnation;
      this.#lastIncarnation = incarnation;
      this.#resume();
    });
  }

  #resume(): void {
    const incarnation = this.#lastIncarnation;
    if (incarnation !== undefined && incarnation !== this.#notifiedIncarnation) {
      this.#notifyLater({ type: 'registered', incarnation });
    }
    this.#notifyLater({ type: 'session', state: 'reachable' });
    for (const call of this.#insistent) {
      this.#try(call);
    }
    this.#noticeAll();
  }

  #noticeAll(): void {
    this.#noticed.clear();
    for (const topic of [
      'cluster',
      ...this.#watched,
      'nodes',
      'controller',
      'placement',
      'recovery',
    ] as const) {
      this.notice(topic, 0);
    }
  }

  #exchange(work: () => void): void {
    const connection = this.#connection;
    if (!connection.isOpen || this.#isUnchecked) {
      return;
    }
    this.#shared.time.plan(this.#shared.delay(), () => {
      if (connection.isOpen) {
        work();
      }
    });
  }

  #notifyLater(event: CoordinatorEvent): void {
    this.#later(() => this.#notify(event));
  }

  #notify(event: CoordinatorEvent): void {
    if (event.type === 'record' && !this.#watched.has(event.partition)) {
      return;
    }
    if (event.type === 'registered') {
      this.#notifiedIncarnation = event.incarnation;
    }
    this.#onEvent?.(event);
  }

  /** Delivers a response on this connection, after all earlier ones. */
  #later(notify: () => void): void {
    const { time } = this.#shared;
    const connection = this.#connection;
    this.#respondedAt = Math.max(time.now + this.#shared.delay(), this.#respondedAt + instantMs);
    time.plan(this.#respondedAt - time.now, () => {
      if (connection.isOpen) {
        notify();
      }
    });
  }
}

function eventOf(topic: Topic, state: CoordinatorState): CoordinatorEvent | undefined {
  const { cluster, records, nodes, seat } = state;
  if (topic === 'nodes') {
    return { type: 'nodes', nodes, absent: absentNodes(state) };
  }
  if (topic === 'cluster') {
    return cluster && { type: 'cluster', cluster };
  }
  if (topic === 'controller') {
    return { type: 'controller', seat };
  }
  if (topic === 'placement' || topic === 'recovery') {
    return { type: topic };
  }
  const versioned = records.get(topic);
  return versioned === undefined ? undefined : { type: 'record', partition: topic, versioned };
}
