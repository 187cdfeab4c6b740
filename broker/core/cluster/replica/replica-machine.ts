import type { RowBatch } from '../../log/columnar-entry-batch.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import { FollowerRole } from './follower-role.ts';
import { LeaderRole } from './leader-role.ts';
import { isMember, type VersionedRecord } from './partition-record.ts';
import type { AppendRequest, Hello, PeerMessage } from './peer-message.ts';
import { type LocalMember, ReplicaContext } from './replica-context.ts';
import type { ReplicaEffect, ReplicaInput } from './replica-inputs-and-effects.ts';
import { type ReplicaSettings, replicaSettings } from './replica-settings.ts';

export interface ReplicaIdentity extends LocalMember {
  /** The name of this process. It changes with each restart. */
  readonly incarnation: string;
}

/**
 * One replica of one partition: the protocol of docs/internals/replication.md as a pure state
 * machine. It leads or follows as the coordinator says, and treats log entries as opaque bytes.
 */
export class ReplicaMachine {
  readonly #context: ReplicaContext;
  readonly #following: FollowerRole;
  /** The leader role, while this replica leads. */
  leading: LeaderRole | undefined;
  #seen: VersionedRecord | undefined;
  #isQuarantined = false;
  /**
   * A stopping node declines elections: it would take over the consumers' leases without passing
   * them on.
   */
  #isStopping = false;
  /**
   * The newest handshake of each follower that learned of this replica's election before the
   * replica did.
   */
  readonly #earlyHellos = new Map<string, Hello>();
  #isCoordinatorReachable = true;
  /** When the coordinator was last asked to verify a peer's claim of a higher leader epoch. */
  #verifiedAt = Number.NEGATIVE_INFINITY;
  #resignedAt = Number.NEGATIVE_INFINITY;

  constructor(
    { incarnation, ...self }: ReplicaIdentity,
    log: PartitionLog,
    settings: ReplicaSettings = replicaSettings,
  ) {
    this.#context = new ReplicaContext(self, incarnation, log, settings);
    this.#following = new FollowerRole(this.#context);
  }

  get log(): PartitionLog {
    return this.#context.log;
  }

  get role(): 'leader' | 'follower' | 'quarantined' {
    if (this.#isQuarantined) {
      return 'quarantined';
    }
    return this.leading === undefined ? 'follower' : 'leader';
  }

  /** Whether this replica has committed entries that the partition's leader lacks. */
  get hasDiverged(): boolean {
    return this.#following.hasDiverged;
  }

  step(input: ReplicaInput, now: number): ReplicaEffect[] {
    this.#context.now = Math.max(this.#context.now, now);

    if (!this.#isQuarantined) {
      this.#handle(input);
    } else if (input.type === 'confirm') {
      this.#context.emit({ type: 'confirmed', id: input.id, isLeader: false });
    }

    const effects = this.#context.takeEffects();
    if (effects.some(({ type }) => type === 'quarantine' || type === 'rotateStorage')) {
      this.#isQuarantined = true;
    }
    return effects;
  }

  #handle(input: ReplicaInput): void {
    switch (input.type) {
      case 'record':
        this.#record(input.versioned, input.isCurrent);
        return;
      case 'proposed':
        this.leading?.proposed(input.nonce, input.outcome);
        return;
      case 'versionChecked':
        this.leading?.versionChecked(input.check, input.isCurrent);
        return;
      case 'coordinator':
        this.#isCoordinatorReachable = input.isReachable;
        this.leading?.coordinator(input.isReachable);
        return;
      case 'registered':
        this.#context.incarnation = input.incarnation;
        return;
      case 'stopping':
        this.#isStopping = true;
        return;
      case 'peer':
        this.#peer(input.from, input.message);
        return;
      case 'connected':
        if (this.leading === undefined) {
          this.#following.connected(input.node);
        }
        return;
      case 'disconnected':
        this.leading?.disconnected(input.node);
        this.#following.disconnected(input.node);
        return;
      case 'busy':
        this.leading?.busy(input.node);
        this.#following.busy(input.node);
        return;
      case 'mayShrink':
        this.#context.mayShrink = input.mayShrink;
        return;
      case 'space':
        this.#context.freeBytes = input.freeBytes;
        this.#context.deletionFreesSpace = input.deletionFreesSpace ?? true;
        return;
      case 'settings':
        this.#context.settings = input.settings;
        return;
      case 'slowNodes':
        this.#context.slowNodes = input.nodes;
        this.#context.slowestNodes = input.slowest;
        return;
      case 'append':
        this.#appendAsLeader(input.batch);
        return;
      case 'written':
        this.#written();
        return;
      case 'notWritten':
        this.#notWritten();
        return;
      case 'rowsRead':
        this.leading?.followers.rowsRead(input.to, input.from, input.batches);
        return;
      case 'snapshot':
        this.leading?.catchUpTracker.fetched(input.to, input.progress);
        return;
      case 'installed':
        this.#following.installed(input.log, input.cancelledFreeBytes);
        return;
      case 'confirm':
        if (this.leading?.isServing) {
          this.leading.confirms.request(input.id, input.logEnd);
        } else {
          this.#context.emit({ type: 'confirmed', id: input.id, isLeader: false });
        }
        return;
      case 'tick':
        this.#tick();
        return;
    }
  }

  /** Writes the leader's new entries to its own disk, and sends them to the followers meanwhile. */
  #appendAsLeader(batch: RowBatch): void {
    const { log } = this.#context;
    if (this.leading === undefined || batch.leaderEpoch !== log.leaderEpoch) {
      return;
    }

    this.#context.emit({ type: 'write', write: log.write([batch]) });
    this.leading.followers.appended(batch);
  }

  #written(): void {
    this.#context.log.written();

    if (this.leading === undefined) {
      this.#following.acknowledge();
    } else {
      this.leading.advance();
    }
  }

  #tick(): void {
    this.#retryEpoch();

    if (this.leading !== undefined) {
      this.leading.tick();
      return;
    }
    this.#following.tick();
    this.#resign();
  }

  #record(versioned: VersionedRecord, isCurrent: boolean): void {
    const { version, record } = versioned;
    const seen = this.#seen;
    if (seen !== undefined && isOlder(versioned, seen)) {
      // An older record may come from a stale read. If a current read is still older, the replica
      // stops (docs/internals/replication.md, rule 4).
      const reason = `the coordinator went back from version ${seen.version} to ${version}`;
      this.#context.emit(isCurrent ? { type: 'quarantine', reason } : { type: 'readRecord' });
      return;
    }
    this.#seen = versioned;

    const { self, incarnation, log } = this.#context;
    if (this.leading !== undefined) {
      const isMine = record.leader === self.node && record.leaderEpoch === log.leaderEpoch;
      if (isMine) {
        this.leading.record(versioned);
        return;
      }
      this.#stepDown();
    }

    const isElected =
      record.leader === self.node && record.leaderIncarnation === incarnation && !this.#isStopping;
    if (isElected && isMember(record.inSync, self) && record.leaderEpoch > log.leaderEpoch) {
      this.#lead(versioned);
    } else {
      this.#following.follow(record);
    }
  }

  #lead(versioned: VersionedRecord): void {
    this.#following.stop();
    this.#following.hasDiverged = false;

    const { leaderEpoch } = versioned.record;
    this.#context.emit({ type: 'write', write: this.#context.log.raiseEpoch(leaderEpoch) });
    this.leading = new LeaderRole(this.#context, versioned);
    this.#context.emit({ type: 'lead', leaderEpoch });

    for (const [from, hello] of this.#earlyHellos) {
      if (hello.leaderEpoch === leaderEpoch) {
        this.leading.hello(from, hello);
      }
    }
    this.#earlyHellos.clear();
  }

  #stepDown(): void {
    if (this.leading === undefined) {
      return;
    }
    this.leading.confirms.refuseAll();
    this.leading = undefined;
    this.#context.emit({ type: 'stepDown' });
  }

  /**
   * Asks for an election if the coordinator still lists this process as leader of an epoch that it
   * has given up.
   */
  #resign(): void {
    const { self, incarnation, log, now, settings } = this.#context;
    if (this.#seen === undefined || now - this.#resignedAt < settings.helloMs) {
      return;
    }

    const { version, record } = this.#seen;
    const isNamed = record.leader === self.node && record.leaderIncarnation === incarnation;
    if (!isNamed || record.leaderEpoch > log.leaderEpoch) {
      return;
    }

    this.#resignedAt = now;
    const nonce = `${incarnation}:${record.leaderEpoch}:resigns`;
    const resigned = { ...record, leader: undefined, leaderIncarnation: undefined, nonce };
    this.#context.emit({ type: 'propose', proposal: { version, record: resigned, alive: [] } });
    this.#context.emit({ type: 'readRecord' });
  }

  #peer(from: string, message: PeerMessage): void {
    const hasHigherEpoch = leaderEpochOf(message) > this.#context.log.leaderEpoch;
    if (hasHigherEpoch && !this.#trustsEpochFrom(from)) {
      if (message.type === 'hello' && this.#seen?.record.replicas.includes(from)) {
        this.#earlyHellos.set(from, message);
      }
      this.#verifyEpoch();
      return;
    }

    switch (message.type) {
      case 'hello':
        if (message.leaderEpoch <= this.#context.log.leaderEpoch) {
          this.leading?.hello(from, message);
        }
        return;
      case 'acked':
      case 'confirmed':
        if (message.leaderEpoch === this.#context.log.leaderEpoch) {
          this.leading?.handleResponse(from, message);
        }
        return;
      case 'append':
        this.#appendFromPeer(from, message.append);
        return;
      case 'confirm':
        this.#following.confirm(from, message);
        return;
      case 'fenced':
        this.#fenced(message.leaderEpoch);
        return;
      default:
        if (this.leading === undefined) {
          this.#following.handleHelloResponse(from, message);
        }
        return;
    }
  }

  #appendFromPeer(from: string, append: AppendRequest): void {
    const { leaderEpoch } = this.#context.log;
    if (append.leaderEpoch > leaderEpoch) {
      this.#stepDown();
    }

    if (append.leaderEpoch < leaderEpoch) {
      this.#context.send(from, { type: 'fenced', leaderEpoch });
    } else if (this.leading === undefined) {
      this.#following.append(from, append);
    }
  }

  /**
   * Whether to accept a higher epoch from this node without the coordinator's confirmation. Only
   * replicas are believed, and only while the coordinator is unreachable. A faulty node could
   * otherwise move this replica to an epoch without a leader (docs/internals/replication.md, rule
   * 10).
   */
  #trustsEpochFrom(from: string): boolean {
    return !this.#isCoordinatorReachable && this.#seen?.record.replicas.includes(from) === true;
  }

  #verifyEpoch(): void {
    const { now, settings } = this.#context;
    if (now - this.#verifiedAt < settings.heartbeatMs) {
      return;
    }
    this.#verifiedAt = now;
    this.#context.emit({ type: 'readRecord' });
  }

  #fenced(leaderEpoch: number): void {
    if (leaderEpoch <= this.#context.log.leaderEpoch) {
      return;
    }
    this.#stepDown();
    this.#context.emit({ type: 'readRecord' });
  }

  /**
   * Handles failed log writes. A leader steps down if a follower may have the lost entries
   * (docs/internals/replication.md, rule 25), or if a failed truncation left diverging entries on
   * its disk.
   */
  #notWritten(): void {
    const { log } = this.#context;
    const wasTruncating = log.isTruncating;
    log.notWritten();

    const { leading } = this;
    const mayKeepLeading =
      leading !== undefined && !wasTruncating && leading.followers.sentEnd <= log.writeEnd;
    if (mayKeepLeading) {
      leading.dropped();
      return;
    }

    this.#stepDown();
    this.#following.stop();
    this.#context.emit({ type: 'dropped', from: log.writeEnd });
    this.#context.emit({ type: 'readRecord' });
  }

  /**
   * Retries a failed write of the leader epoch. Runs on a timer, because a full disk stays full for
   * a while.
   */
  #retryEpoch(): void {
    const write = this.#context.log.retryEpoch();
    if (write !== undefined) {
      this.#context.emit({ type: 'write', write });
    }
  }
}

function isOlder({ version, record }: VersionedRecord, than: VersionedRecord): boolean {
  return version < than.version || record.leaderEpoch < than.record.leaderEpoch;
}

function leaderEpochOf(message: PeerMessage): number {
  return message.type === 'append' ? message.append.leaderEpoch : message.leaderEpoch;
}
