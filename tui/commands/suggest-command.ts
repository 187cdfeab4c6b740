/** Maps the verbs of other brokers and tools to ours. */
const synonyms: Readonly<Record<string, string>> = {
  show: 'info',
  describe: 'info',
  stats: 'info',
  status: 'info',
  new: 'create',
  add: 'create',
  declare: 'create',
  delete: 'rm',
  remove: 'rm',
  clear: 'purge',
  edit: 'update',
  push: 'send',
  publish: 'send',
  put: 'send',
  pub: 'publish',
  send: 'publish',
  produce: 'publish',
  get: 'receive',
  pop: 'receive',
  consume: 'receive',
  subscribe: 'receive',
  peek: 'browse',
  watch: 'tail',
  replay: 'redrive',
  requeue: 'redrive',
  journey: 'status',
  trace: 'status',
};

/** The hints for commands that people expect, and whose job is done under another noun. */
const hints: readonly (readonly [typed: RegExp, hint: string])[] = [
  [/^(?:(?:cluster|node) )?start\b/, 'Did you mean up?'],
  [/^(?:(?:cluster|node) )?stop\b/, 'Did you mean down?'],
  [/^(?:topic )?subscribe\b/, 'Did you mean sub create, topic tail?'],
  [/^(?:topic |sub )?unsubscribe\b/, 'Did you mean sub rm?'],
];

/** Suggests a command for words that name none, such as `queue send` for `send`, or `rm` for `queue delete orders`. */
export function suggestCommand(noun: string, verb: string, names: readonly string[]): string | undefined {
  const synonym = Object.hasOwn(synonyms, verb) ? synonyms[verb] : undefined;
  if (synonym !== undefined && names.includes(`${noun} ${synonym}`)) return `Did you mean ${synonym}?`;
  const meant = names.filter((name) => name.endsWith(` ${noun}`));
  if (meant.length > 0) return `Did you mean ${meant.slice(0, 3).join(', ')}?`;
  return hints.find(([typed]) => typed.test(`${noun} ${verb}`))?.[1];
}
