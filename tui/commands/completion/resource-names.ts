import type { CallOptions, Chasqui } from '../../client/client.ts';
import { ContextStore } from '../../client/internal.ts';
import type { CommandContext } from '../command.ts';
import type { ResourceNameKind } from '../option.ts';

/**
 * Timeout for fetching names for shell completion. It is short because the user is waiting at a
 * prompt.
 */
const timeoutMs = 1_000;
const namesMax = 100;

/**
 * Whether a resource name is safe to offer in shell completion. Other users choose names, and a
 * shell could read one as an option, markup or a command.
 */
const isPlain = (name: string): boolean => /^[A-Za-z0-9._][A-Za-z0-9._:@-]*$/.test(name);

interface NameQuery {
  readonly prefix: string;
  readonly limit: number;
}
type ListNames = (
  client: Chasqui,
  request: NameQuery,
  call: CallOptions,
) => Promise<readonly string[]>;

const lists: Readonly<Record<Exclude<ResourceNameKind, 'context'>, ListNames>> = {
  queue: async ({ queues }, request, call) =>
    (await queues.list(request, call)).queues.map(({ name }) => name),
  topic: async ({ topics }, request, call) =>
    (await topics.list(request, call)).topics.map(({ name }) => name),
  sub: async ({ subscriptions }, request, call) =>
    (await subscriptions.list(request, call)).subscriptions.map(({ name }) => name),
  schedule: async ({ schedules }, request, call) =>
    (await schedules.list(request, call)).schedules.map(({ name }) => name),
  user: async ({ users }, request, call) =>
    (await users.list(request, call)).users.map(({ username }) => username),
  node: async (client, _wish, call) => (await client.cluster(call)).nodes.map(({ name }) => name),
};

/**
 * Returns the names with this prefix for completion. Returns none on failure, because an error
 * would garble the prompt.
 */
export async function fetchResourceNames(
  thing: ResourceNameKind,
  prefix: string,
  context: CommandContext,
): Promise<string[]> {
  const names = await list(thing, prefix, context).catch((): string[] => []);
  return names.filter((name) => name.startsWith(prefix) && isPlain(name));
}

async function list(
  thing: ResourceNameKind,
  prefix: string,
  context: CommandContext,
): Promise<readonly string[]> {
  if (thing === 'context') {
    return Object.keys((await new ContextStore().read()).contexts);
  }
  const signal = AbortSignal.any([context.signal, AbortSignal.timeout(timeoutMs)]);
  const { promise: late, reject } = Promise.withResolvers<never>();
  signal.addEventListener('abort', reject, { once: true });
  const request = { prefix, limit: namesMax };
  return Promise.race([
    late,
    context.client().then((client) => lists[thing](client, request, { signal })),
  ]);
}
