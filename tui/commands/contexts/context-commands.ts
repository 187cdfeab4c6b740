import { type ContextMark, ContextStore, contextColors } from '../../client/internal.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { type ListedContext, listContexts } from '../../operations/list-saved-contexts.ts';
import { defineCommand } from '../command.ts';
import { CommandError, type CommandErrorCode, usageError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { readCaOption } from '../connection/open-client.ts';
import { choice, flag, many, one, text } from '../option.ts';
import { table, text as textView } from '../print/output-view.ts';
import { findContext, markContext, newContext } from './validate-and-edit-context.ts';

export const ls = defineCommand({
  name: 'context ls',
  summary: 'List saved connections',
  details:
    'NODES are the addresses that you gave. LEARNED are the other nodes that the cluster last reported.',
  arguments: {},
  options: {},
  examples: ['chasqui context ls'],
  client: false,
  view: () =>
    table<ListedContext>('There are no contexts; chasqui login makes one.', [
      { title: '', cell: ({ current }) => (current ? '*' : '') },
      { title: 'NAME', cell: ({ name }) => name },
      {
        title: 'USER',
        cell: ({ username = '', loggedIn }) =>
          loggedIn ? username : `${username} (logged out)`.trim(),
      },
      { title: 'NODES', cell: ({ nodes }) => nodes.join(', ') },
      { title: 'LEARNED', cell: ({ learned }) => learned.join(', ') },
    ]),
  async *run() {
    yield* await listContexts(new ContextStore());
  },
});

export const use = defineCommand({
  name: 'context use',
  summary: 'Make a saved connection the current one',
  arguments: { context: one('Name of the context', 'context') },
  options: {},
  examples: ['chasqui context use local'],
  client: false,
  view: () =>
    textView(({ name }: { readonly name: string }) => `Context ${name} is the current one.`),
  async run({ args: { context: name } }) {
    const store = new ContextStore();
    const { nodes } = await findContext(store, name);
    await store.use(name);
    return { name, nodes };
  },
});

interface Added {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly added: boolean;
}

export const add = defineCommand({
  name: 'context add',
  summary: 'Save a connection',
  arguments: {
    context: one('Name of the context'),
    url: many('Addresses of nodes'),
  },
  options: {
    use: flag('Make it the current one', { shellOnly: true }),
    ca: text('file', 'CA certificate of the nodes, for a private CA'),
    ifNotExists: flag('Succeed if it already exists with these addresses', { shellOnly: true }),
  },
  examples: ['chasqui context add test http://10.0.0.7:7470', 'chasqui login ana --context test'],
  client: false,
  view: () =>
    textView(({ name, added }: Added) =>
      added
        ? `Context ${name} added. Log in with: chasqui login --context ${name}`
        : `Context ${name} exists already.`,
    ),
  async run({ args: { context: name, url: nodes }, options }): Promise<Added> {
    const store = new ContextStore();
    try {
      const context = await newContext(store, name, { nodes, ca: options.ca });
      await store.save(name, context, { makeCurrent: options.use });
      return { name, nodes, added: true };
    } catch (error) {
      if (!options.ifNotExists || !hasErrorCode<CommandErrorCode>(error, 'context_exists')) {
        throw error;
      }
      const found = await findContext(store, name);
      const exists = (difference: string) =>
        new CommandError(
          'context_exists',
          `The context ${name} already exists with ${difference}.`,
        );
      if (String(found.nodes.toSorted()) !== String(nodes.toSorted())) {
        throw exists(`the addresses ${found.nodes.join(', ')}`);
      }
      if (options.ca !== undefined && readCaOption(options.ca, {}) !== found.ca) {
        throw exists('another CA certificate');
      }
      if (options.use) {
        await store.use(name);
      }
      return { name, nodes: found.nodes, added: false };
    }
  },
});

interface MarkedContext extends ContextMark {
  readonly name: string;
}

export const mark = defineCommand({
  name: 'context mark',
  summary: 'Give a saved connection a colour, or protect it',
  details:
    'In a protected context, the terminal UI asks before every change, and makes you type the name before it deletes or purges. Shell commands are not affected: they ask as usual, unless you give --yes.',
  arguments: { context: one('Name of the context') },
  options: {
    color: choice('color', [...contextColors, 'none'], 'Colour of its name in the UI'),
    protected: choice('yes|no', ['yes', 'no'], 'Whether the UI asks before every change'),
  },
  examples: ['chasqui context mark production --color red --protected yes'],
  client: false,
  async current({ context: name }) {
    const saved = await findContext(new ContextStore(), name);
    return { color: saved.color ?? 'none', protected: saved.protected ? 'yes' : 'no' };
  },
  view: () =>
    textView(({ name, color, protected: isProtected }: MarkedContext) => {
      const how = [color ?? 'no colour', isProtected ? 'protected' : 'not protected'];
      return `Context ${name}: ${how.join(', ')}.`;
    }),
  async run({ args: { context: name }, options, context }): Promise<MarkedContext> {
    if (options.color === undefined && options.protected === undefined) {
      throw usageError(context.screen ? 'Nothing was changed.' : 'Give --color or --protected.');
    }
    const isProtected = options.protected === undefined ? undefined : options.protected === 'yes';
    const wanted = { color: options.color, protected: isProtected };
    return { name, ...(await markContext(new ContextStore(), name, wanted)) };
  },
});

export const rm = defineCommand({
  name: 'context rm',
  summary: 'Forget a saved connection',
  arguments: { context: one('Name of the context', 'context') },
  options: {
    yes: confirmFlag,
    ifExists: flag('Succeed if it does not exist', { shellOnly: true }),
  },
  examples: ['chasqui context rm test --yes'],
  client: false,
  async question({ args: { context: name } }) {
    const { nodes } = await findContext(new ContextStore(), name);
    return `Forget context ${name} (${nodes.join(', ')}) and its tokens?`;
  },
  view: () =>
    textView(({ name, removed }: { readonly name: string; readonly removed: boolean }) =>
      removed ? `Context ${name} forgotten.` : `There is no context ${name}.`,
    ),
  async run({ args: { context: name }, options: { ifExists }, context }) {
    const store = new ContextStore();
    try {
      await findContext(store, name);
      await context.confirm();
    } catch (error) {
      if (ifExists && hasErrorCode<CommandErrorCode>(error, 'context_not_found')) {
        return { name, removed: false };
      }
      throw error;
    }
    return { name, removed: await store.remove(name) };
  },
});
