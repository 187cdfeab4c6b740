import type { PartitionLog } from '../../log/partition-log.ts';
import type { InSyncMember } from './partition-record.ts';
import type { PeerMessage } from './peer-message.ts';
import type { ReplicaEffect } from './replica-inputs-and-effects.ts';
import type { ReplicaSettings } from './replica-settings.ts';

/**
 * This node's replica of a partition, with the replication options that only the catalog partition
 * uses.
 */
export interface LocalMember extends InSyncMember {
  /**
   * Whether this node copies the leader's log even if it is not an assigned replica of the
   * partition.
   */
  readonly isObserver?: boolean;
  /**
   * Whether followers learn of each commit at once, instead of with the next entry or heartbeat.
   * The catalog needs this, because a node that meets an unknown name waits for its own replica to
   * catch up.
   */
  readonly announcesCommits?: boolean;
  /**
   * The number of replicas that this process had closed before it opened this one. It keeps the ids
   * of handshakes unique when a partition moves back.
   */
  readonly closedBefore?: number;
}

/**
 * The state that a replica's leader and follower roles share. It also collects the I/O actions that
 * they request.
 */
export class ReplicaContext {
  readonly self: LocalMember;
  /** The name of this process in its current session with the coordinator. */
  incarnation: string;
  /**
   * Invariant: `log.committed` never falls, and no entry below it is truncated. Only a snapshot
   * replaces the log.
   */
  log: PartitionLog;
  settings: ReplicaSettings;
  now = 0;
  /** The free space of this node's store. Undefined if it is unknown, and in the catalog. */
  freeBytes: number | undefined;
  /** Whether deleting this replica would free space for a snapshot. */
  deletionFreesSpace = true;
  /** Whether a leader may remove failed replicas from the in-sync set. */
  mayShrink = true;
  /** The nodes whose stores are slow. A leader waits for them only where it must. */
  slowNodes: ReadonlySet<string> = new Set();
  /** The slow nodes that are much slower now than another slow node. */
  slowestNodes: ReadonlySet<string> = new Set();
  #effects: ReplicaEffect[] = [];

  constructor(
    self: LocalMember,
    incarnation: string,
    log: PartitionLog,
    settings: ReplicaSettings,
  ) {
    this.self = self;
    this.incarnation = incarnation;
    this.log = log;
    this.settings = settings;
  }

  emit(effect: ReplicaEffect): void {
    this.#effects.push(effect);
  }

  send(to: string, message: PeerMessage): void {
    this.emit({ type: 'send', to, message });
  }

  commit(highWatermark: number): void {
    if (highWatermark <= this.log.committed) {
      return;
    }
    this.log.committed = highWatermark;
    this.emit({ type: 'commit', highWatermark });
  }

  takeEffects(): ReplicaEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
