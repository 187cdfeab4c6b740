// An ordinary user presses random keys that the screen offers, while a program makes causes come
// and go. `SEED=7 WALK_STEPS=2000 npm test -- random-walk` takes a longer walk.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../client/client.ts';
import { seededRandom } from '../client/test/seeded-random.ts';
import { withNode } from '../client/test/with-node.ts';
import type { DrawnPane } from './draw-frame.ts';
import { keysOf, keyTable } from './key-bindings.ts';
import { pageActions } from './page-actions.ts';
import { keyLabel } from './terminal/input-events.ts';
import { lineText } from './terminal/styled-line.ts';
import { clickableText, keyEvents, TestScreen } from './test/with-screen.ts';

const seed = Number(process.env.SEED ?? 1);
const steps = Number(process.env.WALK_STEPS ?? 150);

const queues = ['alpha', 'bravo', 'delta'];
/** A subscription shares the first word of its name with its topic. */
const subscription = 'news-feed';
const namesIn = (text: string): string[] => [...new Set(text.match(/alpha|bravo|delta|news/g))];

/** The keys that leave the screen, start another program, or lead to the files of this machine. */
const avoided = ['q', 'L', 'T', '6', 'o', '|', 'w', 'ctrl-z', 'ctrl-l', 'ctrl-o'];
/** The keys that act on a received message, or on no row. */
const withoutRow = [...'axXebcu:?@F0123456789', 'escape', 'tab', 'shift-tab'];

const allKeys = [...Object.values(keyTable).flatMap(({ keys }) => keys), ...'0123456789'];
const keyOfLabel = new Map(allKeys.map((key) => [keyLabel(key), key]));

class Walk {
  readonly #ui: TestScreen;
  readonly #other: Chasqui;
  readonly #roll: (below: number) => number;
  readonly #trail: string[] = [];
  /** How often each check had something to check. */
  readonly checked = { rows: 0, focus: 0, lateKeys: 0 };

  constructor(ui: TestScreen, other: Chasqui, roll: (below: number) => number) {
    this.#ui = ui;
    this.#other = other;
    this.#roll = roll;
  }

  async step(): Promise<void> {
    const { page, view } = this.#ui.screen;
    const chance = this.#roll(10);
    if (page.isDialog) {
      await this.#answerDialog();
    } else if (chance < 3) {
      await this.#changeCauses();
    } else if (chance < (view?.name === 'home' ? 4 : 5)) {
      await this.#press('0');
    } else {
      await this.#pressOffered();
    }
  }

  /** The keys that the footer and the panes show. */
  get #shownKeys(): string[] {
    const { footer, panes } = this.#ui.frame.picture;
    const lines = [footer.at(-1)!, ...panes.flatMap(({ lines, foot = [] }) => [...lines, foot])];
    const labels = lines.flat().filter(({ token }) => token === 'key');
    return labels.flatMap(({ text }) => keyOfLabel.get(text.trim()) ?? []);
  }

  /** The keys that `?` shows as working. */
  get #helpKeys(): string[] {
    const { screen } = this.#ui;
    const working = pageActions(screen).filter((action) => !screen.refusalOf(action));
    return working.flatMap(({ key }) => keysOf(key).slice(0, 1));
  }

  get #focused(): DrawnPane {
    return this.#ui.frame.picture.panes.find(({ isFocused }) => isFocused)!;
  }

  /** The names in the selected row. */
  get #selected(): string[] {
    const { title, lines } = this.#focused;
    const row = [title, ...lines].map(lineText).find((text) => text.startsWith('▸'));
    return namesIn(row ?? '');
  }

  get #isOnCauses(): boolean {
    return /^(▸ |Needs attention)/.test(lineText(this.#focused.title));
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#roll(items.length)]!;
  }

  #check(isTrue: boolean, problem: string): void {
    const trail = this.#trail.slice(-12).join(', ');
    assert.ok(isTrue, `${problem}\nafter: ${trail}\n${clickableText(this.#ui.frame)}`);
  }

  async #settle(): Promise<void> {
    const { session, screen } = this.#ui;
    const isSettled = () => {
      session.update();
      return session.isSettled && screen.activity.jobs.length === 0;
    };
    await waitUntil('the screen has settled', isSettled, { everyMs: 5 });
  }

  /** Presses a key at once. Returns the names in the commands that it ran or asks about. */
  async #strike(key: string): Promise<string[]> {
    const { session, screen } = this.#ui;
    const lastId = screen.activity.log[0]?.id ?? 0;
    this.#trail.push(key);
    session.input(keyEvents(key.length === 1 ? key : `<${key}>`));
    await this.#settle();

    const commands = screen.activity.log.filter(({ id }) => id > lastId);
    const { title, lines } = this.#focused;
    const asked = screen.page.isDialog ? [title, ...lines].map(lineText) : [];
    return namesIn([...commands.map(({ command }) => command), ...asked].join(' '));
  }

  /** Presses a key after watching the screen for a long time. */
  #press(key: string): Promise<string[]> {
    this.#ui.advance(20_000);
    return this.#strike(key);
  }

  async #pressOffered(): Promise<void> {
    const offered = this.#roll(3) === 0 ? this.#helpKeys : this.#shownKeys;
    const key = this.#pick(offered.filter((each) => !avoided.includes(each)));
    // A row without messages to receive leaves `r` to another row.
    const isBorrowed =
      key === 'r' &&
      !this.#ui.screen
        .focused()
        ?.actions?.()
        .some((each) => each.key === 'receive');
    const marked = isBorrowed && this.#ui.screen.view?.name === 'home' ? [] : this.#selected;
    this.#check(this.#helpKeys.includes(key), `${key} is shown, but is refused`);

    const touched = await this.#press(key);
    const feedback = this.#ui.screen.activity.feedback?.text ?? '';
    this.#check(!feedback.includes('does nothing here'), `${key} was offered, and does nothing`);
    if (marked.length === 1 && touched.length > 0 && !withoutRow.includes(key)) {
      this.checked.rows += 1;
      this.#check(touched.includes(marked[0]!), `${key} on ${marked} acted on ${touched}`);
    }
  }

  /** Confirms or cancels. A new queue or topic would only make the walk less eventful. */
  async #answerDialog(): Promise<void> {
    const isQuestion = this.#ui.screen.focused()?.edit === undefined;
    if (isQuestion && this.#roll(2) === 0) {
      await this.#press('down');
      await this.#press('enter');
    } else {
      await this.#press('escape');
    }
  }

  /** Starts or ends a cause. Only a cause may take the focus, and a late key must do no harm. */
  async #changeCauses(): Promise<void> {
    const { screen } = this.#ui;
    const pane = screen.focused();
    const wasOnCauses = this.#isOnCauses;
    const marked = this.#selected;
    const lateKey = this.#pick(['z', 'r', 'p']);
    const wasOffered = this.#helpKeys.includes(lateKey);

    const name = wasOnCauses && queues.includes(marked[0]!) ? marked[0]! : this.#pick(queues);
    const change = wasOnCauses && this.#roll(3) > 0 ? 'heal' : this.#pick(changeNames);
    this.#trail.push(`(${change} ${name})`);
    await createAll(this.#other);
    await changes[change](this.#other, name);
    screen.connection.polls.refresh();
    await this.#settle();

    if (screen.focusable().includes(pane!)) {
      this.checked.focus += 1;
      this.#check(screen.focused() === pane || this.#isOnCauses, 'the focus has moved by itself');
    }
    if (wasOnCauses && wasOffered && marked.length === 1) {
      this.checked.lateKeys += 1;
      const touched = await this.#strike(lateKey);
      const others = touched.filter((each) => each !== marked[0]);
      this.#check(others.length === 0, `${lateKey} was meant for ${marked}, and hit ${others}`);
    }
  }
}

const changes = {
  send: (client: Chasqui, name: string) => client.queue(name).send({ payload: 1 }),
  publish: (client: Chasqui) => client.topic('news').publish('today', { payload: 1 }),
  async fail(client: Chasqui, name: string) {
    await client.queue(name).send({ payload: 1 });
    for (const message of await client.queue(name).receiveBatch({ max: 1, waitMs: 0 })) {
      await message.reject('out of paper');
    }
  },
  async heal(client: Chasqui, name: string) {
    await client.queues.purge(name, { scope: 'all' });
    await client.subscriptions.purge(subscription, { scope: 'all' });
    await client.queues.resume(name);
  },
  remove: (client: Chasqui, name: string) => client.queues.remove(name),
};
const changeNames = Object.keys(changes) as (keyof typeof changes)[];

/** Creates the queues, the topic and the subscription, or those that the walk has deleted. */
async function createAll(client: Chasqui): Promise<void> {
  const ifMissing = (error: { code: string }) => assert.match(error.code, /exists|name_taken/);
  for (const name of queues) {
    await client.queues.create({ name, leaseMs: 600_000, lateAfterMs: 1 }).catch(ifMissing);
  }
  await client.topics.create({ name: 'news' }).catch(ifMissing);
  await client.subscriptions
    .put(subscription, { filter: 'news/#', lateAfterMs: 1 })
    .catch(ifMissing);
}

for (const [width, height] of [
  [80, 24],
  [120, 40],
] as const) {
  test(`at ${width}x${height}, an offered key works, and acts on the selected row`, () =>
    withNode(async ({ url, tokenOf }) => {
      const token = await tokenOf('ana');
      await using client = await connect({ nodes: url, token });
      await using other = await connect({ nodes: url, token });
      await createAll(other);
      await using ui = new TestScreen(client);
      await ui.resize(width, height);
      await ui.press('j');

      const walk = new Walk(ui, other, seededRandom(seed * width));
      for (let step = 0; step < steps; step++) {
        await walk.step();
      }

      for (const [check, count] of Object.entries(walk.checked)) {
        assert.ok(count > 0 || seed !== 1, `the walk never came to the check of ${check}`);
      }
    }));
}

test.run();
