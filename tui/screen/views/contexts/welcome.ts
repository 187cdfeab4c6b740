// The way into a broker: its address, its CA if one is needed, and the login.
import { ContextStore } from '../../../client/internal.ts';
import { FieldError } from '../../../commands/command-form.ts';
import {
  type VerifiedBroker,
  verifyBrokerAddress,
} from '../../../commands/command-form-registry.ts';
import { hasErrorCode } from '../../../operations/has-error-code.ts';
import { listContexts } from '../../../operations/list-saved-contexts.ts';
import { omitUndefined } from '../../../operations/omit-undefined.ts';
import type { CommandTarget } from '../../../text/suggested-commands.ts';
import { errorText } from '../../broker-connection.ts';
import { formField, openForm } from '../../dialogs/form.ts';
import { choiceLines, type QuestionChoice } from '../../dialogs/question-dialog.ts';
import { moveActions, type Page, type Pane, type ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';
import { type Box, centered, clamp, type Size } from '../../terminal/areas-and-borders.ts';
import { type Line, paragraph, span } from '../../terminal/styled-line.ts';
import { runnerLogo } from '../home/overview-pane.ts';
import { openLogin } from './log-in.ts';

const title = 'Welcome to Chasqui';
const welcomeWidth = 60;

const optional = { required: false, rare: true };
const addressFields = [
  formField(
    'url',
    'Address',
    'Such as broker.example.com or 10.0.0.7:7470. One node is enough. TLS is used, unless you write http://.',
  ),
  formField('ca', 'CA file', 'The certificate of a private CA, such as ~/ca.pem', optional),
  formField('context', 'Name', 'The name of the saved context; default the address', optional),
];

/**
 * Opens the welcome in place of the views while the screen has no login. The list of contexts needs
 * no login, so it stays.
 */
export function welcomeIfLoggedOut(screen: Screen): void {
  const { connection, view } = screen;
  if (connection.isLoggedOut && !screen.hidesViews && view?.name !== 'contexts') {
    void new Welcome(screen, false).open(connection.loginTarget);
  }
}

/** Opens the welcome over the views. Without a target, it starts with the address. */
export function openWelcome(screen: Screen, target: CommandTarget = {}): Promise<void> {
  return new Welcome(screen, true).open(target);
}

class Welcome implements Pane {
  readonly #screen: Screen;
  /** Whether Esc goes back to the views. */
  readonly #isOptional: boolean;
  readonly #closed = new AbortController();
  readonly #page: Page = {
    hidesViews: true,
    onClose: () => this.#closed.abort(),
    layout: (area) => {
      // A form may be smaller than the welcome, whose edges would stick out behind it.
      if (this.#screen.page.isDialog) {
        return [];
      }
      const height = this.#lines(welcomeWidth - 2).length + 2;
      return [[this, centered(area, { width: welcomeWidth, height })]];
    },
  };
  /** The address, the CA and the context with which the welcome was opened. */
  #given: CommandTarget = {};
  #broker: VerifiedBroker | undefined;
  /** The reason why the saved login does not work. A user who has never logged in needs none. */
  #reason: string | undefined;
  /** The user that the login form suggests. */
  #username: string | undefined;
  #hasContexts = false;
  #isChecking = true;
  #chosen = 0;

  constructor(screen: Screen, isOptional: boolean) {
    this.#screen = screen;
    this.#isOptional = isOptional;
    const { error } = screen.connection.totals();
    this.#reason =
      isOptional || hasErrorCode(error, 'unauthenticated') ? undefined : errorText(error);
  }

  /** Shows the welcome, and asks for the address unless the target leads to a broker. */
  async open(target: CommandTarget): Promise<void> {
    this.#screen.open(this.#page);
    const failure = await this.#check(target).catch((error: unknown) => error);

    this.#isChecking = false;
    if (this.#broker === undefined && !this.#closed.signal.aborted) {
      this.#askForAddress(this.#given, failure);
    }
    this.#screen.redraw(true);
  }

  isLoading(): boolean {
    return this.#isChecking;
  }

  draw({ width, height }: Size): Box {
    // On a low screen, the greeting gives way to a long reason.
    return { title: [span(title, 'title')], lines: this.#lines(width).slice(-height) };
  }

  actions(): ScreenAction[] {
    const choices = this.#choices();
    const back = () => this.#screen.close(this.#page);
    const actions: (ScreenAction | false)[] = [
      { key: 'open', label: 'confirm', inFooter: true, run: choices[this.#chosen]!.run },
      { key: 'down', label: 'next choice', inFooter: true, run: () => this.#move(1) },
      { key: 'nextPane', label: 'next choice', run: () => this.#move(1) },
      ...moveActions(choices.length, this.#move, () => false),
      this.#isOptional && {
        key: 'back',
        label: 'back',
        inFooter: true,
        isInstant: true,
        run: back,
      },
    ];
    return actions.filter((action) => action !== false);
  }

  async #check({ url, ca, context }: CommandTarget): Promise<void> {
    const { connection, options } = this.#screen;
    const contexts = await listContexts(new ContextStore());
    const saved = contexts.find(({ name }) => name === context);
    const isFirstLogin = connection.broker === options;
    this.#hasContexts = contexts.length > 0;
    this.#username = isFirstLogin ? saved?.username : undefined;
    this.#given = { url: url ?? saved?.nodes.join(', '), ca, context };

    if (this.#given.url !== undefined) {
      this.#broker = await verifyBrokerAddress(this.#given, context, this.#closed.signal);
    }
  }

  #askForAddress(values: CommandTarget, failure?: unknown): void {
    const form = openForm(this.#screen, {
      title,
      text: 'Where is your broker? The login comes next.',
      fields: addressFields,
      values: omitUndefined({ ...values }),
      focus: failure instanceof FieldError ? failure.field : undefined,
      error: failure === undefined ? undefined : errorText(failure),
      submit: async (typed, signal) => {
        this.#broker = await verifyBrokerAddress(typed, values.context, signal);
        this.#reason = undefined;
        this.#chosen = 0;
      },
    });
    form.onClose = () => {
      if (this.#isOptional && this.#broker === undefined) {
        this.#screen.close(this.#page);
      }
    };
  }

  #choices(): QuestionChoice[] {
    const screen = this.#screen;
    const contexts = { label: 'Saved contexts', run: () => screen.show('contexts') };
    const others = this.#hasContexts ? [contexts] : [];
    if (this.#broker === undefined) {
      return [
        { label: 'Connect to a broker', run: () => this.#askForAddress(this.#given) },
        ...others,
      ];
    }

    const { target } = this.#broker;
    return [
      { label: 'Log in', run: () => openLogin(screen, target, { username: this.#username }) },
      { label: 'Register', run: () => openLogin(screen, target, { isNew: true }) },
      { label: 'Use another broker', run: () => this.#askForAddress({}) },
      ...others,
    ];
  }

  readonly #move = (by: number): void => {
    this.#chosen = clamp(this.#chosen + by, 0, this.#choices().length - 1);
  };

  #lines(width: number): Line[] {
    if (this.#isChecking) {
      return greetingLines('Connecting …');
    }
    const choices = choiceLines(this.#choices(), this.#chosen, this.#move, width);
    if (this.#broker === undefined) {
      return [...greetingLines('Choose a broker.'), ...choices];
    }

    const { nodes, warning = this.#reason } = this.#broker;
    const isEncrypted = nodes.every((node) => node.startsWith('https:'));
    return [
      ...greetingLines('Log in, or register a new account.'),
      ...paragraph(`${nodes.join(', ')} (${isEncrypted ? 'TLS' : 'not encrypted'})`, width),
      ...(warning === undefined ? [] : paragraph(warning, width, 'warn')),
      [],
      ...choices,
    ];
  }
}

function greetingLines(step: string): Line[] {
  const texts = ['', 'Your messages, safe on disk.', step, ''];
  const lines = texts.map((text, row) => [span(` ${runnerLogo[row]}  `, 'accent'), span(text)]);
  return [...lines, []];
}
