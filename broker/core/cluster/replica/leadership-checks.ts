import { type InSyncMember, isMember } from './partition-record.ts';
import type { ReplicaContext } from './replica-context.ts';

interface Request {
  readonly id: number;
  /** The log's end when the request arrived. Committing any later entry proves leadership. */
  readonly logEnd: number;
  /** The first round of leadership checks that began after this request, and so can satisfy it. */
  readonly round: number;
}

/**
 * Proves that this replica still leads (docs/internals/replication.md, rule 20). A proof must be
 * newer than its request: a response from every in-sync replica, the commit of a later entry, or an
 * unchanged partition record at the coordinator. One round runs at a time. Requests that arrive
 * during a round share the next one.
 */
export class LeadershipChecks {
  readonly #context: ReplicaContext;
  /** The other in-sync replicas. Any of them could be the next leader. */
  readonly #others: () => readonly InSyncMember[];
  #requests: Request[] = [];
  #round = 0;
  #begunAt: number | undefined;
  #responded: InSyncMember[] = [];
  #isChecking = false;
  /** The newest round that `askMembers` has promised. */
  #promisedRound = 0;
  /** The newest round that every member has responded to. */
  #confirmedRound = 0;

  constructor(context: ReplicaContext, others: () => readonly InSyncMember[]) {
    this.#context = context;
    this.#others = others;
  }

  /**
   * Asks for a proof. `logEnd` is the log's end when the client's request arrived, by default now.
   */
  request(id: number, logEnd = this.#context.log.writeEnd): void {
    this.#requests.push({ id, logEnd, round: this.#round + 1 });
    if (logEnd < this.#context.log.committed) {
      this.committed();
    } else if (this.#begunAt === undefined) {
      this.#begin();
    }
  }

  /** Asks for a round that begins after this call, and returns its number. */
  askMembers(): number {
    this.#promisedRound = this.#round + 1;
    if (this.#begunAt === undefined) {
      this.#begin();
    }
    return this.#promisedRound;
  }

  /** Whether every member has responded to this round or a later one. No other proof counts. */
  haveAllResponded(round: number): boolean {
    return this.#confirmedRound >= round;
  }

  confirmed(round: number, member: InSyncMember): void {
    if (this.#begunAt === undefined || round !== this.#round) {
      return;
    }
    this.#responded.push(member);
    this.#complete();
  }

  committed(): void {
    const { committed } = this.#context.log;
    this.#respond(({ logEnd }) => logEnd < committed);
  }

  /**
   * Handles the coordinator's response to a leadership check. `isCurrent`: the partition's
   * assignment is unchanged.
   */
  versionChecked(round: number, isCurrent: boolean): void {
    if (round !== this.#round) {
      return;
    }
    this.#isChecking = false;
    if (isCurrent) {
      this.#end();
    }
  }

  tick(version: number, canCheck: boolean): void {
    const { now, settings } = this.#context;
    if (this.#begunAt === undefined) {
      return;
    }
    this.#complete();
    if (this.#begunAt === undefined || now - this.#begunAt < settings.confirmMs) {
      return;
    }
    this.#ask();
    if (!canCheck || this.#isChecking) {
      return;
    }
    this.#isChecking = true;
    this.#context.emit({ type: 'checkVersion', check: this.#round, version });
  }

  /**
   * Fails every open request to confirm that this node still leads the partition. Called when it
   * stops leading, so that the receives that wait for the confirmation deliver no messages.
   */
  refuseAll(): void {
    for (const { id } of this.#requests) {
      this.#context.emit({ type: 'confirmed', id, isLeader: false });
    }
    this.#requests = [];
  }

  #begin(): void {
    this.#round += 1;
    this.#begunAt = this.#context.now;
    this.#responded = [];
    this.#isChecking = false;
    this.#ask();
    this.#complete();
  }

  #ask(): void {
    const { leaderEpoch } = this.#context.log;
    for (const { node } of this.#missing()) {
      this.#context.send(node, { type: 'confirm', leaderEpoch, round: this.#round });
    }
  }

  #missing(): InSyncMember[] {
    return this.#others().filter((other) => !isMember(this.#responded, other));
  }

  #complete(): void {
    if (this.#missing().length === 0) {
      this.#confirmedRound = this.#round;
      this.#end();
    }
  }

  #end(): void {
    this.#begunAt = undefined;
    this.#respond(({ round }) => round <= this.#round);
    if (this.#requests.length > 0 || this.#promisedRound > this.#round) {
      this.#begin();
    }
  }

  #respond(isProven: (request: Request) => boolean): void {
    const proven = this.#requests.filter(isProven);
    if (proven.length === 0) {
      return;
    }
    this.#requests = this.#requests.filter((request) => !isProven(request));
    for (const { id } of proven) {
      this.#context.emit({ type: 'confirmed', id, isLeader: true });
    }
  }
}
