import { isSimilarName } from './similar-name.ts';

/** Maps the verbs of other brokers and tools to ours. */
const synonyms: Readonly<Record<string, string>> = {
  show: 'info',
  describe: 'info',
  stats: 'info',
  status: 'info',
  count: 'info',
  size: 'info',
  length: 'info',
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
  [/^(?:queue|sub) (?:dead|dlq|failed)\b/, 'Did you mean browse --state dead?'],
  [/^(?:dead|dlq|failed)\b/, 'Did you mean queue browse --state dead?'],
  [/^(?:(?:cluster|node) )?logs?\b/, 'Did you mean cluster events?'],
  [/^(?:nodes?|cluster (?:nodes|ls|list|info))\b/, 'Did you mean cluster status?'],
  [/^(?:health|doctor|cluster health)\b/, 'Did you mean why?'],
  [/^(?:subs|subscriptions?)\b/, 'Did you mean sub?'],
  [/^mqtt\b/, 'Did you mean client?'],
  [/^(?:map|top|tui|screen|dashboard)\b/, 'Did you mean ui?'],
];

/**
 * Suggests a command for words that name none, such as `queue send` for `send`, or `rm` for
 * `queue delete orders`.
 */
export function suggestCommand(
  noun: string,
  verb: string,
  names: readonly string[],
): string | undefined {
  const synonym = Object.hasOwn(synonyms, verb) ? synonyms[verb] : undefined;
  if (synonym !== undefined && names.includes(`${noun} ${synonym}`)) {
    return `Did you mean ${synonym}?`;
  }
  const meant = names.filter((name) => name.endsWith(` ${noun}`));
  if (meant.length > 0) {
    return `Did you mean ${meant.slice(0, 3).join(', ')}?`;
  }
  return hints.find(([typed]) => typed.test(`${noun} ${verb}`))?.[1];
}

/**
 * The options of other brokers and tools, with ours that do their job. The first of ours that the
 * command has is suggested.
 */
const optionSynonyms: readonly (readonly [typed: RegExp, ours: readonly string[]])[] = [
  [/^(?:(?:max-)?(?:retries|retry|tries)|attempts|max-receive-count)$/, ['--max-attempts']],
  [
    /^(?:p|(?:http-)?port|host(?:name)?|bind|addr(?:ess)?|server|broker|endpoint(?:-url)?|uri)$/,
    ['--listen http://HOST:PORT', '--url http://HOST:PORT'],
  ],
  [/^(?:db|database)(?:-url)?$|^dsn$/, ['--store']],
  [/^(?:dir|folder|datadir)$/, ['--data']],
  [/^(?:visibility(?:-timeout)?|ack-wait|lock-duration)$/, ['--lease']],
  [/^(?:dlq|dlx|dead-letters?(?:-queue)?)$/, ['--dead-to']],
  [/^backoff$/, ['--retry-delay']],
  [/^(?:expir(?:e|es|y|ation)|message-ttl)$/, ['--ttl']],
  [/^fifo$/, ['--ordered']],
  [/^(?:filter|grep|query|where)$/, ['--search']],
  [/^(?:n|limit|max)$/, ['--count']],
  [/^(?:parallel|workers|threads)$/, ['--concurrency']],
  [/^(?:f|force)$/, ['--yes']],
  [/^(?:o|output|format)$/, ['--json']],
  [/^profile$/, ['--context']],
  [/^(?:verbose|debug)$/, ['--log-level debug']],
];

/**
 * Suggests one of a command's `flags` for an option of another tool, such as `--max-attempts` for
 * `--retries`.
 */
export function suggestOption(typed: string, flags: readonly string[]): string | undefined {
  const name = typed.replace(/^--?/, '');
  const [, ours = []] = optionSynonyms.find(([pattern]) => pattern.test(name)) ?? [];
  const meant = ours.find((usage) => flags.includes(usage.split(' ')[0]!));
  return meant && `Did you mean ${meant}?`;
}

const lettersOf = (word: string): string => [...word].sort().join('');

/**
 * Keeps only the good guesses in the argument parser's error message. The parser suggests any word
 * that is half the same, such as `send` for `dead`. A good guess is one typo away, or has the same
 * letters in another order, or one word begins with the other.
 */
export function dropPoorSuggestions(message: string): string {
  return message.replace(
    /'([^']*)' \(Did you mean (?:one of )?(.*)\?\)$/,
    (_, typed: string, guesses: string) => {
      const [word = ''] = typed.split('=');
      const isGood = (guess: string) =>
        isSimilarName(guess, word) ||
        lettersOf(guess) === lettersOf(word) ||
        guess.startsWith(word) ||
        word.startsWith(guess);
      const good = guesses.split(', ').filter(isGood);
      return good.length === 0 ? `'${typed}'` : `'${typed}' (Did you mean ${good.join(', ')}?)`;
    },
  );
}
