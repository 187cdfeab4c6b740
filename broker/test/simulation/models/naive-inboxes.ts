import { limits } from '../../../../proto/limits.ts';
import type {
  IEntry,
  IInboxChange,
  IInboxDefined,
  IMessage,
} from '../../../../proto/log/protobuf-types.ts';
import { reachesNaively } from './naive-filter.ts';
import type { NaivePublished } from './naive-topics.ts';
import { must } from './naive-violation.ts';

interface NaiveInbox {
  routes: string[];
  epoch: number;
  sequence: number;
  isConnected?: boolean;
  /** Every message that ever reached the session, by offset. */
  readonly states: Map<number, 'waiting' | 'inFlight' | 'acked' | 'dropped'>;
}

/** A simple model of the persistent MQTT sessions of a partition. */
export class NaiveInboxes extends Map<number, NaiveInbox> {
  /** Returns whether the entry is about sessions. */
  apply({ inboxDefined, inboxesChanged }: IEntry): boolean {
    // The rule for QoS 0 changes nothing here, because no simulated client publishes with it.
    if (inboxDefined?.session) {
      this.#define(inboxDefined);
    }
    for (const change of inboxesChanged?.changes ?? []) {
      this.#change(change);
    }
    return Boolean(inboxDefined ?? inboxesChanged);
  }

  publish(published: NaivePublished, { session, sessionEpoch }: IMessage): void {
    if (session) {
      this.#define({ session, added: [], removed: [] });
      const inbox = this.get(session)!;
      must(
        sessionEpoch! >= inbox.epoch,
        `${published.offset} comes from a connection that was taken over`,
      );
      if (sessionEpoch! > inbox.epoch) {
        Object.assign(inbox, { epoch: sessionEpoch, sequence: 0 });
      }
    }
    for (const { routes, states, isConnected } of this.values()) {
      if (!routes.some((route) => reachesNaively(route, published))) {
        continue;
      }
      states.set(published.offset, 'waiting');
      const waiting = [...states].filter(([, state]) => state === 'waiting');
      const max = isConnected ? limits.connectedInboxMessagesMax : limits.inboxMessagesMax;
      if (waiting.length > max) {
        states.set(waiting[0]![0], 'dropped');
      }
    }
  }

  holds(offset: number, inboxes: Iterable<NaiveInbox> = this.values()): boolean {
    return [...inboxes].some(({ states }) => /waiting|inFlight/.test(states.get(offset) ?? ''));
  }

  countsOf(session: number) {
    const counts = { accepted: 0, waiting: 0, inFlight: 0, acked: 0, dropped: 0 };
    for (const state of this.get(session)?.states.values() ?? []) {
      counts.accepted += 1;
      counts[state] += 1;
    }
    return counts;
  }

  #define({ session, added, removed, hasEnded }: IInboxDefined): void {
    const inbox: NaiveInbox = this.get(session!) ?? {
      routes: [],
      epoch: 0,
      sequence: 0,
      states: new Map(),
    };
    inbox.routes = [...inbox.routes.filter((route) => !removed!.includes(route)), ...added!];
    must(!hasEnded, `session ${session} has ended, but no simulated session expires`);
    this.set(session!, inbox);
  }

  #change({ session, epoch, sequence, sent, acked, leaves }: IInboxChange): void {
    const inbox = this.get(session!);
    if (
      inbox === undefined ||
      epoch! < inbox.epoch ||
      (epoch === inbox.epoch && sequence! <= inbox.sequence)
    ) {
      return;
    }
    Object.assign(inbox, { epoch, sequence, isConnected: !leaves });
    for (const { offset } of sent!) {
      if (this.holds(offset!, [inbox])) {
        inbox.states.set(offset!, 'inFlight');
      }
    }
    for (const offset of acked!) {
      if (this.holds(offset, [inbox])) {
        inbox.states.set(offset, 'acked');
      }
    }
  }
}
