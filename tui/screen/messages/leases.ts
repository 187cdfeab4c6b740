import { randomUUID } from 'node:crypto';
import type { Queue, Settled, Subscription } from '../../client/client.ts';
import { shellLine } from '../../commands/print/shell-line.ts';
import type { Outcome } from '../../commands/verb.ts';
import type { Action } from '../page.ts';
import { verbAction } from '../run-verb.ts';
import type { Screen } from '../screen.ts';
import { counted, formatCount, formatLeft } from '../terminal/numbers.ts';
import { type Group, groupClient, type Message, toMessage } from './message.ts';

/** The screen's name in the list of consumers. */
const consumer = 'ui';

/** The ways to settle a lease, each with the title of its form if it has one. */
const settlements = { ack: '', nack: 'Nack', reject: 'Reject', extend: 'Extend the lease of', release: '' };

interface Held {
  readonly group: Group;
  readonly message: Message;
  readonly expiry: NodeJS.Timeout;
}

function whyNothingCame({ name, counts, paused, options }: Queue | Subscription): string {
  if (counts.ready === 0) return `No message is ready in ${name}.`;
  const { maxLeased, rate, ordered } = options;
  const ready = `${formatCount(counts.ready)} ready in ${name}, but`;
  if (paused) return `${ready} it is paused. Z resumes.`;
  if (maxLeased && counts.leased >= maxLeased) return `${ready} only ${formatCount(maxLeased)} may be leased at once.`;
  const causes = [
    rate && `delivery is limited to ${rate}`,
    ordered === 'key' && 'each waits for an earlier message of its key',
  ];
  return `${ready} ${causes.filter(Boolean).join(', or ') || 'none was delivered. Try again'}.`;
}

/** The messages that the user has received and not yet settled. They are released when the connection closes. */
export class Leases {
  readonly #screen: Screen;
  /** The received messages by lease token, oldest first. */
  readonly #held = new Map<string, Held>();

  constructor(screen: Screen) {
    this.#screen = screen;
    const { client, connection } = screen;
    connection.onLeave.add(() =>
      Promise.allSettled(
        [...this.#held].map(([lease, { group }]) => {
          this.#drop(lease);
          return groupClient({ client }, group).settle({ release: [lease] }, { timeoutMs: 2_000 });
        }),
      ),
    );
  }

  /** The received messages of a queue or subscription, newest first. */
  of({ name }: Group): Message[] {
    return [...this.#held.values()].flatMap(({ group, message }) => (group.name === name ? [message] : [])).reverse();
  }

  /** Receives one message, and returns its id. */
  async receive(group: Group, signal: AbortSignal): Promise<string | undefined> {
    const { activity, client, connection } = this.#screen;
    const { noun, name } = group;
    const requestId = randomUUID();
    const logged = { command: shellLine(['chasqui', noun, 'receive', name]), requestId };
    const { messages } = noun === 'queue' ? client.queues : client.subscriptions;
    const [delivery] = await messages.receive(name, { max: 1, consumer }, { signal, requestId });
    if (delivery === undefined)
      return void activity.tell('note', whyNothingCame(await groupClient({ client }, group).info({ signal })), logged);
    const { id, lease, leaseUntil, attempt } = delivery;
    // A message comes again if its leader has died. Only the new lease is valid.
    for (const old of this.of(group)) if (old.id === id) this.#drop(old.lease!);
    this.#hold(group, { ...toMessage(delivery), lease, state: 'leased', attempts: attempt - 1 });
    activity.tell(
      'ok',
      `Received ${id}. Settle it within ${formatLeft(Date.parse(leaseUntil) - connection.now())}.`,
      logged,
    );
    connection.polls.refresh();
    return id;
  }

  /** Puts the user's messages at the start of the node's list of leases. A complete list also shows which are lost. */
  merge(group: Group, listed: readonly Message[], isComplete: boolean): Message[] {
    const own = this.of(group).filter(({ id }) => {
      const row = listed.find((each) => each.id === id);
      return row === undefined ? !isComplete : row.consumer === consumer;
    });
    return [...own, ...listed.filter(({ id }) => !own.some((each) => each.id === id))];
  }

  /** The actions that settle the user's own leases among `messages`. */
  actions(group: Group, messages: readonly Message[], onDone?: () => void): Action[] {
    const own = messages.filter(({ lease = '' }) => this.#held.has(lease));
    const holder = messages[0]?.consumer;
    const refusal = holder ? `Only ${holder} can settle this message.` : 'Receive a message first: press r.';
    const what = own.length === 1 ? own[0]!.id : counted(own.length, 'message');
    return (Object.keys(settlements) as (keyof typeof settlements)[]).map((key) =>
      verbAction(this.#screen, {
        verb: `${group.noun} ${key}`,
        key,
        label: key,
        inFooter: true,
        refusal: own.length === 0 && refusal,
        values: { name: group.name, lease: own.map(({ lease }) => lease).join('\n') },
        ...(settlements[key] && { form: { title: `${settlements[key]} ${what}` } }),
        onDone: (outcome) => {
          this.#settled(outcome);
          onDone?.();
        },
      }),
    );
  }

  #settled({ rows }: Outcome): void {
    for (const { lease, leaseUntil, outcome } of rows as ({ lease: string } & Partial<Settled>)[]) {
      const held = this.#held.get(lease);
      if (held !== undefined && leaseUntil !== undefined) this.#hold(held.group, { ...held.message, leaseUntil });
      else if (outcome !== undefined) this.#drop(lease);
    }
  }

  #hold(group: Group, message: Message): void {
    const { activity, connection } = this.#screen;
    const { id, lease = '', leaseUntil = '' } = message;
    const expire = (): void => {
      this.#drop(lease);
      activity.tell('note', `Your lease of ${id} has ended. That counts as a failed attempt.`);
    };
    clearTimeout(this.#held.get(lease)?.expiry);
    const expiry = setTimeout(expire, Math.max(0, Date.parse(leaseUntil) - connection.now())).unref();
    this.#held.set(lease, { group, message, expiry });
  }

  #drop(lease: string): void {
    clearTimeout(this.#held.get(lease)?.expiry);
    this.#held.delete(lease);
  }
}
