// Consuming by push: a page on which the messages of a queue or subscription arrive by themselves.

import { setTimeout as sleep } from 'node:timers/promises';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { errorText } from '../broker-connection.ts';
import { askQuestion, cancelChoice, protectedText } from '../dialogs/question-dialog.ts';
import type { KeyMeaning } from '../key-bindings.ts';
import type { ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { span } from '../terminal/styled-line.ts';
import { type HeldLeases, heldLeasesOf } from './held-leases.ts';
import { MessageList, messageColumns } from './message-list.ts';
import type { GroupName, ShownMessage } from './message-model.ts';

/** The most messages that wait for the user's ack. */
const heldMax = 20;
/** The most messages that stay in the list after an automatic ack. */
const ackedMax = 100;
/**
 * The length of a long poll. It is never aborted, because messages in a lost response would each
 * cost an attempt.
 */
const waitMs = 1_000;

/** The ways to settle a message that make no sense on this page, each with the reason. */
const needless: Partial<Record<KeyMeaning, string>> = {
  release: 'The message would come back at once. Esc gives all messages back.',
  extend: 'The leases are extended automatically here.',
};

/** Throws the broker's refusal unless the user may consume a queue or subscription. */
export async function requireMayConsume(
  { client }: Screen,
  { noun, name }: GroupName,
  signal: AbortSignal,
): Promise<void> {
  const kind = noun === 'sub' ? 'subscription' : 'queue';
  const { actions, whyNotConsume } = await client.users.rights({ kind, name }, { signal });
  if (!actions.includes('receive')) {
    throw new Error(whyNotConsume ?? `You lack the consume permission on ${name}.`);
  }
}

/** Asks how to ack, and then consumes until the page is closed. */
export async function askToConsume(
  screen: Screen,
  group: GroupName,
  leaseMs: number,
  signal: AbortSignal,
): Promise<void> {
  await requireMayConsume(screen, group, signal);
  const isProtected = screen.connection.mark.protected === true;
  const start = (acksAll: boolean) => () => {
    if (acksAll && isProtected) {
      throw new Error(`${protectedText} Ack by key.`);
    }
    new Consumer(screen, group, acksAll).open(leaseMs);
  };
  askQuestion(screen, {
    title: 'Consume',
    text: `Consume ${group.name}? Its messages arrive here until you press Esc. Other consumers do not get them.`,
    isRisky: true,
    answers: [
      ...(isProtected ? [cancelChoice(screen, 'Cancel')] : []),
      {
        label: 'Ack each by key',
        note: 'Esc gives back the messages that you have not acked.',
        run: start(false),
      },
      {
        label: 'Ack all automatically',
        note: 'An acked message is gone. This cannot be undone.',
        run: start(true),
      },
    ],
  });
}

class Consumer {
  readonly #screen: Screen;
  readonly #group: GroupName;
  readonly #acksAll: boolean;
  readonly #leases: HeldLeases;
  #acked: ShownMessage[] = [];
  #ackedCount = 0;
  #error: string | undefined;
  #isStopped = false;

  constructor(screen: Screen, group: GroupName, acksAll: boolean) {
    this.#screen = screen;
    this.#group = group;
    this.#acksAll = acksAll;
    this.#leases = screen.keep(heldLeasesOf);
  }

  open(leaseMs: number): void {
    const { activity, connection } = this.#screen;
    const { noun, name } = this.#group;
    const list = this.#list();
    const keeping = setInterval(
      () => this.#leases.extendAll(this.#group, leaseMs).catch(() => {}),
      leaseMs / 3,
    );
    const received = this.#receive();
    const giveBack = async (): Promise<void> => {
      const count = await this.#leases.releaseAll(this.#group);
      activity.report(
        'ok',
        `Stopped consuming ${name}.${count > 0 ? ` Gave back ${commaCountText(count, 'message')}.` : ''}`,
      );
    };
    const onClose = (): void => {
      this.#isStopped = true;
      clearInterval(keeping);
      const givenBack = giveBack().catch((error: unknown) =>
        activity.report('error', errorText(error)),
      );
      const ended = () => Promise.all([givenBack, received]);
      connection.onLeave.add(ended);
      void ended().then(() => connection.onLeave.delete(ended));
    };
    const cancel: ScreenAction = {
      key: 'back',
      label: 'stop consuming',
      inFooter: true,
      run: () => this.#screen.close(),
    };
    this.#screen.open({
      layout: (area) => list.placePanes(area),
      actions: () => [cancel],
      onClose,
    });
    const options = ['--follow', ...(this.#acksAll ? ['--ack'] : [])];
    const command = formatCommand(connection.target, `${noun} receive`, [name], options);
    activity.report('ok', `Consuming ${name}.`, { command });
  }

  #list(): MessageList {
    const { name, noun } = this.#group;
    const { age, attempts, address } = messageColumns(this.#screen);
    let follows = this.#acksAll;
    return new MessageList(this.#screen, {
      title: () => [
        span(`Consuming ${name}  `, 'title'),
        span(this.#error ?? this.#state, this.#error ? 'danger' : 'muted'),
      ],
      noun: 'message',
      source: () => name,
      missed: () => this.#ackedCount - this.#acked.length,
      canMark: !this.#acksAll,
      rows: () => ({ value: [...this.#acked, ...this.#leases.of(this.#group).reverse()] }),
      searchText: ({ id, key = '', bytes }) => `${id} ${key} ${bytes.toString('utf8', 0, 4_096)}`,
      searchHint: 'words  !word',
      follows: () => (follows ? 'last' : undefined),
      onMove: (by) => {
        follows = this.#acksAll && by === Infinity;
      },
      columns: () => [age, attempts, ...(noun === 'sub' ? [address] : [])],
      empty: () => [this.#error ?? `Waiting for a message of ${name}.`, 'Esc  stop consuming'],
      actions: (messages, onDone) =>
        this.#leases
          .actions(this.#group, messages, onDone, 'This message is already acked.')
          .map((action) => ({ ...action, refusal: needless[action.key!] ?? action.refusal })),
    });
  }

  get #state(): string {
    const held = this.#leases.of(this.#group).length;
    if (held >= heldMax) {
      return `${held} held: ack some to get more`;
    }
    return this.#acksAll
      ? `${thousandsText(this.#ackedCount)} acked automatically`
      : `${held} held, at most ${heldMax}`;
  }

  /** Receives until the page is closed. After an error it tries again. */
  async #receive(): Promise<void> {
    while (!this.#isStopped) {
      const capacity = heldMax - this.#leases.of(this.#group).length;
      try {
        await (capacity > 0 ? this.#receiveOnce(capacity) : sleep(100));
        this.#error = undefined;
      } catch (error) {
        this.#showError(error);
        await sleep(waitMs);
      }
    }
  }

  /** Shows an error in the title. A deletion also goes to the status line, which has space. */
  #showError(error: unknown): void {
    const text = errorText(error);
    const isDeleted =
      hasErrorCode(error, 'queue_not_found') || hasErrorCode(error, 'subscription_not_found');
    if (isDeleted && text !== this.#error && !this.#isStopped) {
      this.#screen.activity.report('error', text);
    }
    this.#error = text;
  }

  async #receiveOnce(max: number): Promise<void> {
    const messages = await this.#leases.take(this.#group, { max, waitMs });
    if (messages.length === 0) {
      return;
    }
    if (this.#isStopped) {
      await this.#leases.settle(this.#group, 'release', messages);
      return;
    }
    if (this.#acksAll) {
      const acked = await this.#leases.settle(this.#group, 'ack', messages);
      this.#acked = [...this.#acked, ...acked].slice(-ackedMax);
      this.#ackedCount += acked.length;
    }
    this.#screen.redraw();
  }
}
