import { connect } from '../client/client.ts';
import { ContextStore } from '../client/internal.ts';
import { type ListedContext, listContexts } from '../operations/list-saved-contexts.ts';
import type { Screen } from './screen.ts';

export const loginWatcherOf = (screen: Screen): LoginWatcher => new LoginWatcher(screen);

const nobody = '';

/** The user and the broker of a saved context, as text that differs for another login. */
const loginOf = ({ loggedIn, username, nodes }: ListedContext): string =>
  loggedIn ? `${username} at ${nodes}` : nobody;

/**
 * Notices that a screen's login has changed from outside: its session has ended, or a shell has
 * logged in or out in its context.
 */
class LoginWatcher {
  readonly #screen: Screen;
  // Each field keeps the first value that was known.
  #wasLoggedOut: boolean | undefined;
  #user: string | undefined;
  #savedLogin: string | undefined;

  constructor(screen: Screen) {
    this.#screen = screen;
  }

  /** Returns the work that replaces the screen, if its login has changed. Call it in each frame. */
  check(): (() => unknown) | undefined {
    const screen = this.#screen;
    const { connection } = screen;
    const saved = this.#readContext();
    this.#savedLogin ??= saved && loginOf(saved);
    if (saved !== undefined && loginOf(saved) !== this.#savedLogin) {
      return () => this.#followContext(saved);
    }

    const { error, isLoading } = connection.totals();
    const user = connection.username() ?? this.#user;
    // An outage says nothing about a login that has ended.
    if (isLoading || (this.#wasLoggedOut && error !== undefined)) {
      return undefined;
    }
    this.#wasLoggedOut ??= connection.isLoggedOut;
    this.#user ??= user;
    const isSame = connection.isLoggedOut === this.#wasLoggedOut && user === this.#user;
    return isSame ? undefined : () => screen.connect(connection.markedBroker);
  }

  #readContext(): ListedContext | undefined {
    const { client, connection } = this.#screen;
    if (client.context === undefined) {
      return undefined;
    }

    const { value } = this.#screen.read('saved login', () => listContexts(new ContextStore()));
    const saved = value?.find(({ name }) => name === client.context);
    // The owner of a local node is logged in again at once. That login saves its user's name last.
    const isRenewing = saved?.loggedIn
      ? saved.username === undefined
      : connection.broker.logInAsOwner !== undefined;
    return isRenewing ? undefined : saved;
  }

  /** Opens a new client, because the old one keeps its user until its token expires. */
  async #followContext(saved: ListedContext): Promise<void> {
    const { markedBroker } = this.#screen.connection;
    const opened = await connect({ context: saved.name, onOutage() {} }).then(
      (client) => ({ client, close: () => client.close(), hasNoLogin: !saved.loggedIn }),
      () => ({ hasNoLogin: true }),
    );
    const next = this.#screen.connect({ ...markedBroker, ...opened });
    next.keep(loginWatcherOf).#savedLogin = loginOf(saved);
  }
}
