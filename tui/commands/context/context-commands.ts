import { type ContextMark, contextColors } from '../../client/context-mark.ts';
import { ContextStore } from '../../client/context-store.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { hasCode } from '../connection/has-code.ts';
import { choice, flag, many, one, text } from '../option.ts';
import { table, text as textView } from '../print/view.ts';
import { confirm, confirmFlag } from '../shell/confirm.ts';
import { findContext, type ListedContext, listContexts, markContext, newContext } from './contexts.ts';

export const ls = defineCommand({
  name: 'context ls',
  summary: 'List saved connections',
  details: 'NODES are as they were named, and stay; LEARNED are the others that the cluster had when it was used last.',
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
        cell: ({ username = '', loggedIn }) => (loggedIn ? username : `${username} (logged out)`.trim()),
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
  view: () => textView(({ name }: { readonly name: string }) => `Context ${name} is the current one.`),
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
  arguments: { context: one('Name of the context'), url: many('Addresses of nodes') },
  options: {
    use: flag('Make it the current one'),
    ca: text('file', "Authority of the nodes' certificates, when it is none that everybody trusts"),
    ifNotExists: flag('Succeed when there is one of this name already'),
  },
  examples: ['chasqui context add test http://10.0.0.7:7470', 'chasqui login ana --context test'],
  client: false,
  view: () =>
    textView(({ name, added }: Added) =>
      added ? `Context ${name} added. Log in with: chasqui login --context ${name}` : `Context ${name} exists already.`,
    ),
  async run({ args: { context: name, url: nodes }, options }): Promise<Added> {
    const store = new ContextStore();
    try {
      const context = await newContext(store, name, { nodes, ca: options.ca });
      await store.save(name, context, { makeCurrent: options.use });
      return { name, nodes, added: true };
    } catch (error) {
      if (!options.ifNotExists || !hasCode(error, 'context_exists')) throw error;
      return { name, nodes: (await findContext(store, name)).nodes, added: false };
    }
  },
});

interface Marked extends ContextMark {
  readonly name: string;
}

export const mark = defineCommand({
  name: 'context mark',
  summary: 'Tell a saved connection apart on the screen, and guard it',
  details:
    'Where a context is protected the screen deletes and purges only after the name of the thing was written out. Commands are not touched: they ask for --yes.',
  arguments: { context: one('Name of the context') },
  options: {
    color: choice('color', [...contextColors, 'none'], 'Of its name on the screen'),
    protected: choice('yes|no', ['yes', 'no'], 'Whether names are written out before anything is deleted'),
  },
  examples: ['chasqui context mark production --color red --protected yes'],
  client: false,
  view: () =>
    textView(({ name, color, protected: isProtected }: Marked) => {
      const how = [color ?? 'no colour', isProtected ? 'protected' : 'not protected'];
      return `Context ${name}: ${how.join(', ')}.`;
    }),
  async run({ args: { context: name }, options }): Promise<Marked> {
    if (options.color === undefined && options.protected === undefined) throw usageError('Say --color or --protected.');
    const isProtected = options.protected === undefined ? undefined : options.protected === 'yes';
    const wanted = { color: options.color, protected: isProtected };
    return { name, ...(await markContext(new ContextStore(), name, wanted)) };
  },
});

export const rm = defineCommand({
  name: 'context rm',
  summary: 'Forget a saved connection',
  arguments: { context: one('Name of the context', 'context') },
  options: { yes: confirmFlag, ifExists: flag('Succeed when there is none') },
  examples: ['chasqui context rm test --yes'],
  client: false,
  view: () =>
    textView(({ name, removed }: { readonly name: string; readonly removed: boolean }) =>
      removed ? `Context ${name} forgotten.` : `There is no context ${name}.`,
    ),
  async run({ args: { context: name }, options: { yes, ifExists }, context }) {
    const store = new ContextStore();
    try {
      const { nodes } = await findContext(store, name);
      await confirm(context, yes, () => `Forget context ${name} (${nodes.join(', ')}) and its tokens?`);
    } catch (error) {
      if (ifExists && hasCode(error, 'context_not_found')) return { name, removed: false };
      throw error;
    }
    return { name, removed: await store.remove(name) };
  },
});
