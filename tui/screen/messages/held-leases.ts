import { randomUUID } from 'node:crypto';
import { limits } from '../../../proto/limits.ts';
import type { CallOptions, Queue, Settled, Subscription } from '../../client/client.ts';
import { commaCountText, thousandsText, timeLeftText } from '../../text/number-text.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import type { BrokerConnection } from '../broker-connection.ts';
import type { ScreenAction } from '../page.ts';
import { commandAction } from '../run-command-form.ts';
import type { Screen } from '../screen.ts';
import { truncateText } from '../terminal/text-width.ts';
import {
  type GroupName,
  groupClient,
  type ShownMessage,
  toMessage,
  withDecoding,
} from './message-model.ts';
import { summaryOf } from './payload-rendering.ts';

/** The screen's name in the list of consumers. */
const consumer = 'ui';

/** The ways to settle a lease, each with the title of its form if it has one. */
const settlements = {
  ack: '',
  nack: 'Nack',
  reject: 'Reject',
  extend: 'Extend the lease of',
  release: '',
};

interface HeldMessage {
  readonly group: GroupName;
  readonly message: ShownMessage;
  readonly expiry: NodeJS.Timeout;
}

const limitCauses = ['rate_limited', 'key_rate_limited', 'key_at_limit', 'on_hold'];

function whyNothingCame({ name, counts, paused, options, why }: Queue | Subscription): string {
  if (counts.ready === 0) {
    return `No message is ready in ${name}.`;
  }
  const { maxLeased, maxLeasedPerKey, rate, ratePerKey, ordered } = options;
  const ready = `${thousandsText(counts.ready)} ready in ${name}, but`;
  if (paused) {
    return `${ready} it is paused. Z resumes.`;
  }
  // The limit of the backlog comes before a hold of single keys.
  const limit = why?.find(({ cause, facts }) => limitCauses.includes(cause) || facts.maxLeased);
  if (limit?.cause === 'on_hold' && !limit.facts.ended) {
    return `${ready} a worker has put delivery on hold. Z resumes.`;
  }
  if (maxLeased && counts.leased >= maxLeased) {
    return `${ready} only ${thousandsText(maxLeased)} may be leased at once.`;
  }
  const causes = [
    rate && `delivery is limited to ${rate}`,
    ratePerKey && `each key is limited to ${ratePerKey}`,
    maxLeasedPerKey && `only ${thousandsText(maxLeasedPerKey)} of one key may be leased at once`,
    ordered === 'key' && 'each waits for an earlier message of its key',
  ];
  return `${ready} ${causes.filter(Boolean).join(', or ') || 'none was delivered. Try again'}.`;
}

/** Creates the leases that all views share, for `screen.keep`. */
export const heldLeasesOf = (screen: Screen): HeldLeases => new HeldLeases(screen);

/**
 * The messages that the user has received and not yet settled. They are released when the
 * connection closes.
 */
export class HeldLeases {
  readonly #screen: Screen;
  readonly #connection: BrokerConnection;
  /** The received messages by lease token, oldest first. */
  readonly #held = new Map<string, HeldMessage>();

  constructor(screen: Screen) {
    this.#screen = screen;
    this.#connection = screen.connection;
    this.#connection.onLeave.add(() =>
      Promise.allSettled([...this.#held.values()].map(({ group }) => this.releaseAll(group))),
    );
  }

  /** The received messages of a queue or subscription, newest first. */
  of({ name }: GroupName): ShownMessage[] {
    return [...this.#held.values()]
      .flatMap(({ group, message }) => (group.name === name ? [message] : []))
      .reverse();
  }

  /** Leases messages, and holds them. */
  async take(
    group: GroupName,
    request: { max: number; waitMs?: number },
    call: CallOptions = {},
  ): Promise<ShownMessage[]> {
    const { client } = this.#connection.broker;
    const { messages } = group.noun === 'queue' ? client.queues : client.subscriptions;
    return (await messages.receive(group.name, { ...request, consumer }, call)).map((delivery) => {
      const { id, lease, attempt } = delivery;
      const message = {
        ...toMessage(delivery),
        lease,
        state: 'leased',
        attempts: attempt - 1,
      } as const;
      // A message comes again if its leader has died. Only the new lease is valid.
      for (const old of this.of(group)) {
        if (old.id === id) {
          this.#drop(old.lease!);
        }
      }
      this.#hold(group, message);
      return message;
    });
  }

  /**
   * Receives one message, and returns its id. `showsPayload` is for a view without a list of
   * messages.
   */
  async receive(
    group: GroupName,
    signal: AbortSignal,
    showsPayload = false,
  ): Promise<string | undefined> {
    const { activity, client, connection } = this.#screen;
    const { noun, name } = group;
    const requestId = randomUUID();
    const command = formatCommand(connection.target, `${noun} receive`, [name]);
    const logged = { command, requestId };
    const [message] = await this.take(group, { max: 1 }, { signal, requestId });
    if (message === undefined) {
      const info = await groupClient({ client }, group).info({ signal });
      activity.report('note', whyNothingCame(info), logged);
      return;
    }
    const { id, leaseUntil = '' } = message;
    withDecoding(this.#screen, message, group.name);
    const payload = showsPayload ? ` ${truncateText(summaryOf(message), 100)}` : '';
    const left = timeLeftText(Date.parse(leaseUntil) - connection.now());
    activity.report('ok', `Received ${id}. Settle it within ${left}.${payload}`, logged);
    connection.polls.refresh();
    return id;
  }

  /** Acks or releases messages, and returns the ones whose lease was still valid. */
  async settle(
    group: GroupName,
    how: 'ack' | 'release',
    messages: readonly ShownMessage[],
  ): Promise<ShownMessage[]> {
    if (messages.length === 0) {
      return [];
    }
    const leases = messages.map(({ lease }) => lease!);
    // After a release that fails, the leases end by themselves.
    if (how === 'release') {
      for (const lease of leases) {
        this.#drop(lease);
      }
    }
    const results = await groupClient(this.#connection.broker, group).settle(
      { [how]: leases },
      { timeoutMs: 4_000 },
    );
    for (const lease of leases) {
      this.#drop(lease);
    }
    return messages.filter((_, index) => 'outcome' in results[index]!);
  }

  /** Gives back the held messages of a group without counting an attempt. Returns their number. */
  async releaseAll(group: GroupName): Promise<number> {
    return (await this.settle(group, 'release', this.of(group).slice(0, limits.settleMax))).length;
  }

  async extendAll(group: GroupName, leaseMs: number): Promise<void> {
    const extend = this.of(group).map(({ lease }) => ({ lease: lease!, leaseMs }));
    if (extend.length === 0) {
      return;
    }
    const results = await groupClient(this.#connection.broker, group).settle(
      { extend },
      { timeoutMs: leaseMs },
    );
    this.#settled(results.map((result, index) => ({ ...result, lease: extend[index]!.lease })));
  }

  /**
   * Puts the user's messages at the start of the node's list of leases. A complete list also shows
   * which are lost.
   */
  merge(group: GroupName, listed: readonly ShownMessage[], isComplete: boolean): ShownMessage[] {
    const own = this.of(group).filter(({ id }) => {
      const row = listed.find((each) => each.id === id);
      return row === undefined ? !isComplete : row.consumer === consumer;
    });
    return [...own, ...listed.filter(({ id }) => !own.some((each) => each.id === id))];
  }

  /** The actions that settle the message which the user received last, wherever the cursor is. */
  actionsOnNewest(): ScreenAction[] {
    const newest = [...this.#held.values()].at(-1);
    if (newest === undefined) {
      return [];
    }
    const { group, message } = newest;
    return this.actions(group, [message]).map((action) => ({
      ...action,
      label: action.key === 'ack' ? `ack ${message.id}` : action.label,
      inFooter: action.key === 'ack' || action.key === 'nack',
    }));
  }

  /**
   * The actions that settle the user's own leases among `messages`. If none of these is leased, the
   * keys are left to a message that the user has received elsewhere.
   */
  actions(
    group: GroupName,
    messages: readonly ShownMessage[],
    onDone?: () => void,
    ifNotHeld = 'Receive a message first: press r.',
  ): ScreenAction[] {
    if (this.#held.size > 0 && !messages.some(({ state }) => state === 'leased')) {
      return [];
    }

    const own = messages.filter(({ lease = '' }) => this.#held.has(lease));
    const holder = messages[0]?.consumer;
    const refusal = holder ? `Only ${holder} can settle this message.` : ifNotHeld;
    const what = own.length === 1 ? own[0]!.id : commaCountText(own.length, 'message');
    return (Object.keys(settlements) as (keyof typeof settlements)[]).map((key) =>
      commandAction(this.#screen, {
        command: `${group.noun} ${key}`,
        key,
        label: key,
        inFooter: true,
        ignoresCursor: true,
        targets: own.map(({ id }) => id),
        refusal: own.length === 0 && refusal,
        values: { name: group.name, lease: own.map(({ lease }) => lease).join('\n') },
        ...(settlements[key] && { form: { title: `${settlements[key]} ${what}` } }),
        onDone: (outcome) => {
          this.#settled(outcome.rows);
          onDone?.();
        },
      }),
    );
  }

  #settled(rows: readonly unknown[]): void {
    for (const { lease, leaseUntil, outcome } of rows as ({ lease: string } & Partial<Settled>)[]) {
      const held = this.#held.get(lease);
      if (held !== undefined && leaseUntil !== undefined) {
        this.#hold(held.group, { ...held.message, leaseUntil });
      } else if (outcome !== undefined) {
        this.#drop(lease);
      }
    }
  }

  #hold(group: GroupName, message: ShownMessage): void {
    const { activity } = this.#screen;
    const { id, lease = '', leaseUntil = '' } = message;
    const expire = (): void => {
      this.#drop(lease);
      activity.report('note', `Your lease of ${id} has expired. That counts as a failed attempt.`);
    };
    clearTimeout(this.#held.get(lease)?.expiry);
    const expiry = setTimeout(
      expire,
      Math.max(0, Date.parse(leaseUntil) - this.#connection.now()),
    ).unref();
    this.#held.set(lease, { group, message, expiry });
  }

  #drop(lease: string): void {
    clearTimeout(this.#held.get(lease)?.expiry);
    this.#held.delete(lease);
  }
}
