import type { User } from '../../client/client.ts';
import { ChasquiError, ContextStore, retryIfResponseLost } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { chooseLoginContext, saveSession } from '../connection/choose-login-context.ts';
import { openAnonymousClient } from '../connection/open-client.ts';
import { flag, one, optional, text } from '../option.ts';
import { details, text as textView } from '../print/output-view.ts';
import { newPassword, passwordReader, passwordStdin } from '../shell/read-password.ts';
import { canAsk } from '../shell/shell.ts';
import { requireLocalNode } from '../up/find-local-node.ts';
import { localContextFor, saveLocalContext } from '../up/local-context.ts';

export const register = defineCommand({
  name: 'register',
  summary: 'Create an account',
  details: 'If registration is closed, only a logged-in admin can create accounts.',
  arguments: { username: one('Name of the user') },
  options: {
    passwordStdin,
    ifNotExists: flag('Succeed if it already exists; its password stays', { shellOnly: true }),
  },
  examples: ['chasqui register ana', 'chasqui register ci --password-stdin < password-file'],
  client: true,
  passwords: { password: newPassword },
  sentence: ([user]: readonly User[]) => `User ${user!.username} registered.`,
  view: (_options, common) =>
    textView(
      ({ username }: User) =>
        `User ${username} registered. Log in with: ${formatCommand(common, 'login', [username])}`,
    ),
  async run({ args: { username }, options, context }) {
    const { shell, common, call, note } = context;
    const where = await chooseLoginContext(common, shell.env, new ContextStore());
    const password = await passwordReader(context, options.passwordStdin).readNew('Password');
    await using client = await openAnonymousClient(where.context, common, note);
    const registerWith = ({ users }: Pick<typeof client, 'users'>) => {
      const create = () => users.register({ username, password }, call);
      if (!options.ifNotExists) {
        return create();
      }
      return retryIfResponseLost(create).catch((error: unknown): undefined => {
        if (!hasErrorCode(error, 'user_exists')) {
          throw error;
        }
        note(`User ${username} exists already.`);
      });
    };
    try {
      return await registerWith(client);
    } catch (error) {
      const token =
        common.token ||
        shell.env.CHASQUI_TOKEN ||
        where.context.refreshToken ||
        where.context.accessToken;
      if (!token || !hasErrorCode(error, 'registration_closed')) {
        throw error;
      }
      // A saved login that has ended is not the reason why the user cannot register.
      const loggedIn = await context.client().catch((second: unknown) => {
        throw context.screen ? error : second;
      });
      return await registerWith(loggedIn).catch((second: ChasquiError) => {
        throw second.status === 401 ? error : second;
      });
    }
  },
});

/**
 * Timeout for discovering the cluster's nodes after a login. It is short because this step is
 * optional.
 */
const learnTimeoutMs = 2_000;

export interface LoggedIn {
  readonly username: string;
  readonly context: string;
  readonly nodes: readonly string[];
}

export const login = defineCommand({
  name: 'login',
  summary: 'Log in and save the connection as a context',
  details: [
    'The login is saved in the context that --context names, or else in the current context. If you give only --url, the context is named after that address. The saved context becomes the current one.',
    'With --data you log in to a node as admin without a password. This needs read access to its data directory. The login is then saved as the context local. If another node has that name, it is local-2, and so on. --context chooses another name.',
  ].join('\n'),
  arguments: { username: { ...optional('Name of the user'), required: true } },
  options: {
    passwordStdin,
    data: text(
      'dir',
      'Use the session that a node on this machine keeps in its data directory (serve --local-admin)',
      {
        shellOnly: true,
      },
    ),
  },
  examples: [
    'chasqui login ana',
    'chasqui login --data /var/lib/chasqui',
    'chasqui login ana --url http://127.0.0.1:7470 --context here',
    'chasqui login ci --password-stdin < password-file',
  ],
  client: true,
  passwords: { password: one('Password of the user') },
  view: () =>
    textView(
      // The other addresses may be private ones that this machine cannot reach.
      ({ username, context, nodes }: LoggedIn) =>
        `Logged in as ${username} at ${nodes[0]}; context ${context}.`,
    ),
  async run({ args, options, context }): Promise<LoggedIn> {
    if (options.data !== undefined) {
      return await logInAsOwner(options.data, args.username, context);
    }
    const { context: saved } = await chooseLoginContext(
      context.common,
      context.shell.env,
      new ContextStore(),
    );
    const username = args.username ?? (await askUsername(context, saved.username));
    const password = await passwordReader(context, options.passwordStdin).read('Password');
    return await logInAs(username, password, context);
  },
});

/**
 * Logs in and stores the tokens in the named or the current context. On the screen, each user has
 * their own.
 */
async function logInAs(
  typedName: string,
  password: string,
  context: CommandContext,
): Promise<LoggedIn> {
  const { shell, common, call, note } = context;
  const wanted = await chooseLoginContext(common, shell.env, new ContextStore());
  // A login on the screen must not change the broker or the user of shells.
  const makeCurrent = context.screen === undefined;
  await using client = await openAnonymousClient(wanted.context, common, note);
  const { name, username } = await saveSession(
    client,
    wanted,
    { username: typedName, password },
    { ...call, makeCurrent },
  ).catch(throwLoginError);
  return { username, context: name, nodes: await learnNodes(name, context) };
}

/** Throws the error of a login again. A login whose response is lost can simply be repeated. */
function throwLoginError(error: unknown): never {
  if (!(error instanceof ChasquiError) || error.code !== 'outcome_unknown') {
    throw error;
  }
  const { code, cause, requestId } = error;
  const why = cause instanceof Error ? ` (${cause.message})` : '';
  const detail = `The login got no response${why}. Try again.`;
  throw new ChasquiError(code, { detail, cause, requestId });
}

/**
 * Logs in as admin without a password, using the token that a local node keeps in its data
 * directory.
 */
async function logInAsOwner(
  data: string,
  username: string | undefined,
  context: CommandContext,
): Promise<LoggedIn> {
  if (username !== undefined) {
    throw usageError('Name a user, or log in as admin with --data: not both.');
  }
  const node = await requireLocalNode(data, context.signal);
  const name = context.common.context ?? (await localContextFor(node));
  await saveLocalContext([node.address], data, context, name);
  const store = new ContextStore();
  await store.use(name);
  const { username: admin } = (await store.get(name)).context;
  return { username: admin!, context: name, nodes: [node.address] };
}

/**
 * After a login, adds all of the cluster's node addresses to the saved connection. The login
 * succeeds even if this fails.
 */
async function learnNodes(
  name: string,
  { common, call }: CommandContext,
): Promise<readonly string[]> {
  const { connect } = await import('../../client/client.ts');
  await using client = await connect({
    context: name,
    timeoutMs: common.timeout ?? learnTimeoutMs,
    onOutage() {},
  });
  await client.cluster(call).catch(() => {});
  return client.nodes;
}

async function askUsername(
  { shell, signal }: CommandContext,
  saved: string | undefined,
): Promise<string> {
  if (!canAsk(shell)) {
    throw usageError('Without a terminal, name the user: chasqui login USER.');
  }
  const typed = (
    await shell.ask(saved === undefined ? 'User: ' : `User [${saved}]: `, signal)
  )?.trim();
  const username = typed === '' ? saved : typed;
  if (username === undefined) {
    throw usageError('No user was named.');
  }
  return username;
}

interface LoggedOut {
  readonly context?: string;
}

export const logout = defineCommand({
  name: 'logout',
  summary: 'End the session and revoke its tokens',
  arguments: {},
  options: {},
  examples: ['chasqui logout', 'chasqui logout --context here'],
  client: true,
  view: () =>
    textView(({ context }: LoggedOut) =>
      context === undefined ? 'Logged out.' : `Logged out; context ${context} keeps its address.`,
    ),
  async run({ context: { client, call } }): Promise<LoggedOut> {
    const opened = await client();
    await opened.sessions.logOut(call);
    const name = opened.context;
    if (name === undefined) {
      return {};
    }
    await new ContextStore().change((all) => {
      const { accessToken, expiresAt, refreshToken, ...emptied } = all.contexts[name] ?? {
        nodes: opened.nodes,
      };
      return { ...all, contexts: { ...all.contexts, [name]: emptied } };
    });
    return { context: name };
  },
});

interface Self extends User {
  readonly context?: string | undefined;
  readonly nodes: readonly string[];
}

export const whoami = defineCommand({
  name: 'whoami',
  summary: 'Show who is logged in, and where',
  arguments: {},
  options: {},
  examples: ['chasqui whoami'],
  client: true,
  view: () =>
    textView(({ username, admin, createdAt, context, nodes }: Self) =>
      details([
        ['user', admin ? `${username} (admin)` : username],
        ['created', createdAt],
        ['context', context],
        ['nodes', nodes.join(', ')],
      ]),
    ),
  async run({ context }) {
    const client = await context.client();
    return {
      ...(await client.users.me(context.call)),
      context: client.context,
      nodes: client.nodes,
    };
  },
});
