/** Maps the verbs of other brokers and tools to ours, for suggestions. */
const ours: Readonly<Record<string, string>> = {
  ...{ list: 'ls', show: 'info', describe: 'info', stats: 'info', status: 'info' },
  ...{ new: 'create', add: 'create', declare: 'create', delete: 'rm', remove: 'rm', clear: 'purge', edit: 'update' },
  ...{ push: 'send', publish: 'send', put: 'send', pub: 'publish', send: 'publish', produce: 'publish' },
  ...{ get: 'receive', pop: 'receive', consume: 'receive', subscribe: 'receive', peek: 'browse', watch: 'tail' },
  ...{ retry: 'redrive', replay: 'redrive', requeue: 'redrive', journey: 'status', trace: 'status' },
};

/** Suggests our verb for a synonym, if the noun has that verb. */
export function meantVerb(noun: string, verb: string, names: readonly string[]): string | undefined {
  const meant = Object.hasOwn(ours, verb) ? ours[verb] : undefined;
  return meant !== undefined && names.includes(`${noun} ${meant}`) ? meant : undefined;
}
