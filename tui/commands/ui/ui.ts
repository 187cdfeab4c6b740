import { defaultUrl } from '../../../proto/node-settings.ts';
import { ContextStore } from '../../client/internal.ts';
import type { NamedContext } from '../../operations/list-saved-contexts.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { chooseLoginContext, hasNodeAddress } from '../connection/choose-login-context.ts';
import { connectionTargetOf } from '../connection/connection-target.ts';
import { openAnonymousClient, openClient } from '../connection/open-client.ts';
import { decodingOptions, schemaOf } from '../messages/decoding-options.ts';
import { choice, flag, optionalChoice, type ValuesOf } from '../option.ts';
import { plain } from '../print/output-view.ts';
import { nodeOptions } from '../serve/node-options.ts';
import { canOpenScreen } from '../shell/shell.ts';
import { isRunning, localContext, ownerLoginOf } from '../up/local-context.ts';
import { type NodePlan, planNode } from '../up/plan-node.ts';
import { upWithUi } from '../up/up-with-ui.ts';
import { noMouse, openScreen, type ScreenFlags } from './open-screen.ts';
import { sizeOption, snapshot } from './snapshot.ts';
import { shownNames, type ViewName, views } from './view-names.ts';

const viewNames = [...views, 'flow', ...Object.keys(shownNames)];

/** The view that one of `viewNames` opens. */
const viewNamed = (word: string): ViewName | 'flow' => Object(shownNames)[word] ?? word;

export const ui = defineCommand({
  name: 'ui',
  summary: 'Open the terminal UI on the current context',
  details:
    'This is the default command. Without a context, it looks for a node on the default port, or offers to start one. With --url, which may be just a host, it asks for the CA if needed, and for your login.',
  arguments: { view: optionalChoice(viewNames, 'The view to open, as with --view') },
  options: {
    view: choice('name', viewNames, 'The view to open; flow and map are the same'),
    readOnly: flag('Look only: nothing can be changed, received or sent'),
    noMouse,
    bell: flag('Ring the terminal bell when a new failure appears'),
    proto: decodingOptions.proto,
    snapshot: flag('Print the screen once and exit; needs no terminal'),
    size: sizeOption,
    color: flag('Leave the colours in the snapshot'),
  },
  examples: [
    'chasqui ui',
    'chasqui ui --url broker.example.com',
    'chasqui ui map --context test',
    'chasqui ui --snapshot --size 80x24 > screen.txt',
  ],
  client: true,
  view: () => plain((frame: string) => `${frame}\n`),
  async run({ args, options: { snapshot: once, ...options }, context }) {
    const [view, other] = new Set(
      [args.view, options.view].flatMap((word) => (word ? [viewNamed(word)] : [])),
    );
    if (other !== undefined) {
      throw usageError('Name only one view.');
    }
    const shown = { ...options, view, schema: schemaOf(options.proto) };
    if (once) {
      return await snapshot(shown, context);
    }
    if (shown.size !== undefined || shown.color) {
      throw usageError('--size and --color are for --snapshot.');
    }
    if (!canOpenScreen(context.shell)) {
      const { stdin, stdout } = context.shell.terminal;
      const where = stdin && stdout ? 'its terminal in the foreground, without &' : 'a terminal';
      const sentence = `The terminal UI needs ${where}; chasqui --help lists the commands for scripts.`;
      throw new CommandError('no_terminal', sentence);
    }
    const chosen = {
      view: shown.view,
      target: connectionTargetOf(context),
      isReadOnly: shown.readOnly,
      noMouse: shown.noMouse,
      hasBell: shown.bell,
      schema: shown.schema,
    };
    await openOnBroker(context, chosen);
    return undefined;
  },
});

/**
 * Opens the screen on the selected connection. Without one that runs, it looks for a node on
 * the default port, and then offers to start one.
 */
async function openOnBroker(context: CommandContext, shown: ScreenFlags): Promise<void> {
  if (shown.target?.url !== undefined && !hasToken(context)) {
    return await openOnWelcome(context, shown);
  }
  if (!(await needsNode(context))) {
    return await openOnContext(context, shown);
  }

  const url = await findNode(context);
  if (url !== undefined) {
    await openOnFound(url, context, shown);
  } else if (await wantsNode(context)) {
    await upWithUi(localPlan(context), context, shown);
  } else {
    await openOnWelcome(context, shown);
  }
}

const hasToken = ({ common, shell }: CommandContext): boolean =>
  common.token !== undefined || (common.context === undefined && !!shell.env.CHASQUI_TOKEN);

/** Opens the screen on a node that the user has not named, with a saved login if there is one. */
async function openOnFound(
  url: string,
  context: CommandContext,
  shown: ScreenFlags,
): Promise<void> {
  const { common, note, shell } = context;
  const { contexts } = await new ContextStore().read();
  const [contextName] =
    Object.entries(contexts).find(([, each]) => hasNodeAddress(each, url)) ?? [];
  if (contextName === undefined) {
    return await openOnWelcome(context, { ...shown, target: { ...shown.target, url } });
  }

  await using client = await openClient({ ...common, context: contextName }, shell.env, note);
  await openScreen({ client, contextName, note, ...shown });
}

/** The address where `chasqui up` would start a node, if one runs there. */
async function findNode(context: CommandContext): Promise<string | undefined> {
  const isFixedRest = (address: string) => /^https?:.*:[1-9]\d*$/.test(address);
  const url = localPlan(context).settings.listen.find(isFixedRest);
  return url !== undefined && (await isRunning({ nodes: [url] })) ? url : undefined;
}

/** Opens the terminal UI on the selected connection. The UI asks for a login if needed. */
async function openOnContext(context: CommandContext, shown: ScreenFlags): Promise<void> {
  const { common, note, shell } = context;
  const selected = await chooseLoginContext(common, shell.env, new ContextStore());
  const { refreshToken, accessToken } = selected.context;
  const logInAsOwner = await ownerHere(selected, context);
  // Log in first: a client that is created without a session never picks one up later.
  if (refreshToken === undefined) {
    await logInAsOwner?.().catch(() => {});
  }

  const client = await context.client();
  const contextName = client.context ?? selected.name;
  const hasNoLogin = !(refreshToken || accessToken || logInAsOwner || hasToken(context));
  await openScreen({ client, contextName, logInAsOwner, hasNoLogin, note, ...shown });
}

/**
 * Returns a function that logs in to a local node as admin without a password. Undefined if the
 * user gave a URL or a token.
 */
async function ownerHere(
  saved: NamedContext,
  context: CommandContext,
): Promise<(() => Promise<void>) | undefined> {
  const { token, url } = context.common;
  const { CHASQUI_TOKEN, CHASQUI_URL } = context.shell.env;
  if (token !== undefined || url !== undefined || CHASQUI_TOKEN || CHASQUI_URL) {
    return undefined;
  }
  return await ownerLoginOf(saved, localPlan(context).settings.data, context);
}

/** Opens the terminal UI on the welcome, which checks the given address or asks for one. */
async function openOnWelcome({ common, note }: CommandContext, shown: ScreenFlags): Promise<void> {
  // A screen needs a client. This one is closed, so it reaches no broker that the user did not
  // name.
  const client = await openAnonymousClient({ nodes: [defaultUrl] }, common, note);
  await client.close();
  await openScreen({ client, contextName: '', hasNoLogin: true, note, ...shown });
}

/**
 * Whether to offer starting a node: there is no saved connection, or the local node is not running.
 */
async function needsNode({ common, shell }: CommandContext): Promise<boolean> {
  if (
    (common.url ??
      common.context ??
      (shell.env.CHASQUI_URL || shell.env.CHASQUI_CONTEXT || undefined)) !== undefined
  ) {
    return false;
  }
  const { current, contexts } = await new ContextStore().read();
  return (
    current === undefined ||
    (current === localContext && !(await isRunning(contexts[localContext]!)))
  );
}

async function wantsNode({ shell, signal }: CommandContext): Promise<boolean> {
  const answer = await shell.ask(
    'No broker is running. Start one here? (n: connect to another) [Y/n] ',
    signal,
  );
  if (answer !== undefined) {
    return /^(y(es)?)?$/i.test(answer.trim());
  }
  throw new CommandError(
    'no_context',
    'There is no node to look at: use chasqui up, or chasqui login --url URL.',
  );
}

function localPlan({ shell }: CommandContext): NodePlan {
  const none = Object.fromEntries(
    Object.entries(nodeOptions).map(([key, option]) => [key, option.absent]),
  );
  return planNode(none as ValuesOf<typeof nodeOptions>, shell.env);
}
