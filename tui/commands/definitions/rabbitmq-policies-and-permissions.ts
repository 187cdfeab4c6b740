// Converts the arguments, policies and permissions of RabbitMQ.
import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import { type DefinitionItem, isMapping, parseFieldValue } from '../../client/internal.ts';
import type { DeadLetterRoute } from './rabbitmq-dead-letters.ts';

/**
 * The option for each numeric setting of a queue. If an argument and a policy both set one, the
 * lower value wins.
 */
const numbers = new Map<string, keyof typeof groupOptions>([
  ['message-ttl', 'ttlMs'],
  ['max-length', 'maxLength'],
  ['max-length-bytes', 'maxBytes'],
  ['delivery-limit', 'maxAttempts'],
  ['consumer-timeout', 'leaseMs'],
]);
/**
 * Settings for how RabbitMQ stores and copies a queue. They are ignored: Chasqui stores and
 * replicates every queue.
 */
const aboutStorage =
  /^(?:ha-|queue-(?:mode|version|master|leader)|quorum-|initial-cluster|target-group|max-in-memory)/;
/**
 * The keys that do not fit a type of queue. RabbitMQ passes over the whole policy if it has one of
 * them.
 */
const unfitKeys = new Map(
  Object.entries({
    classic:
      'max-age stream-max-segment-size-bytes initial-cluster-size delivery-limit dead-letter-strategy max-in-memory-.* target-group-size',
    quorum:
      'max-age stream-max-segment-size-bytes initial-cluster-size max-priority queue-mode ha-(?!sync-batch).* queue-master-locator',
    stream:
      'expires message-ttl dead-letter-.* max-length max-in-memory-.* max-priority overflow queue-mode delivery-limit ha-(?!sync-batch).* queue-master-locator target-group-size',
  }).map(([type, keys]) => [
    type,
    new RegExp(`^(?:${keys.replaceAll(' ', '|')}|selector-field.*)$`),
  ]),
);
const hints = new Map([
  ['single-active-consumer', 'maxLeased: 1 hands out one message at a time.'],
  ['max-priority', `Every queue has the priorities 0 to ${limits.priorityMax}.`],
  ['queue-type', 'A topic can be read again, as a stream can.'],
]);

/** The notes for a length limit whose overflow RabbitMQ does not lose. */
const overflowNotes = {
  queue:
    'RabbitMQ makes dead letters of the overflow. Here the full queue refuses new messages, so that none is lost.',
  subscription:
    'The length limit is left out. A full subscription would drop its oldest message, which RabbitMQ kept.',
};

/** The pattern of a policy. Undefined if JavaScript cannot read this regular expression. */
export function patternOf({ pattern }: DefinitionItem): RegExp | undefined {
  try {
    return new RegExp(String(pattern));
  } catch {
    return undefined;
  }
}

/**
 * The matching policies, highest priority first. `target` is a value of `apply-to`, such as
 * `quorum_queues`.
 */
export function policiesFor(
  policies: readonly DefinitionItem[],
  name: string,
  target: string,
): DefinitionItem[] {
  const appliesTo = ['all', target, ...(target === 'exchanges' ? [] : ['queues'])];
  return policies
    .filter(
      (policy) =>
        appliesTo.includes(String(policy['apply-to'] ?? 'all')) && patternOf(policy)?.test(name),
    )
    .sort((a, b) => Number(b.priority ?? 0) - Number(a.priority ?? 0));
}

/**
 * The settings of the policy that RabbitMQ uses for a queue. Adds a note for each policy that it
 * passes over.
 */
function policySettings(
  name: string,
  type: string,
  policies: readonly DefinitionItem[],
  notes: string[],
): DefinitionItem {
  for (const policy of policiesFor(
    policies,
    name,
    type === 'stream' ? 'streams' : `${type}_queues`,
  )) {
    const settings = isMapping(policy.definition) ? policy.definition : {};
    const unfit = Object.keys(settings).find((key) => unfitKeys.get(type)?.test(key));
    if (unfit === undefined) {
      return settings;
    }
    notes.push(
      `The policy ${policy.name} is passed over, as in RabbitMQ: ${unfit} does not fit a ${type} queue.`,
    );
  }
  return {};
}

/** The arguments of a queue without their `x-`, merged with its policy. */
function settingsOf(
  queue: DefinitionItem,
  policies: readonly DefinitionItem[],
  notes: string[],
): Map<string, unknown> {
  const own = isMapping(queue.arguments) ? queue.arguments : {};
  const type = String(own['x-queue-type'] ?? queue.type ?? 'classic');
  const settings = new Map<string, unknown>(
    Object.entries({
      ...policySettings(String(queue.name), type, policies, notes),
      'queue-type': type,
    }),
  );
  for (const [argument, value] of Object.entries(own)) {
    const key = argument.replace(/^x-/, '');
    // Here the policy wins.
    if (key === 'overflow' && type === 'quorum' && settings.has(key)) {
      continue;
    }
    const both = [Number(value), Number(settings.get(key))];
    // A negative value means no limit, so the other one wins.
    const stricter = Math.min(...both) < 0 ? Math.max(...both) : Math.min(...both);
    settings.set(key, numbers.has(key) && settings.has(key) ? stricter : value);
  }
  return settings;
}

/**
 * Converts the settings of a queue to options. `notes` name the settings that have no equivalent.
 */
export function queueOptions(
  queue: DefinitionItem,
  policies: readonly DefinitionItem[],
  kind: 'queue' | 'subscription',
) {
  const options: Record<string, unknown> = {};
  const notes =
    queue.auto_delete === true
      ? ['auto_delete has no equivalent. It stays until you delete it.']
      : [];
  const settings = settingsOf(queue, policies, notes);
  for (const [key, value] of settings) {
    const option = numbers.get(key);
    // RabbitMQ counts the deliveries after the first one. For our other options, 0 would mean no
    // limit.
    const converted =
      option &&
      parseFieldValue(groupOptions[option], Number(value) + Number(option === 'maxAttempts')).value;
    if (converted) {
      options[option] = converted;
    } else if (option && isBeyondRange(option, Number(value))) {
      options[option] = groupOptions[option].max;
      notes.push(`${noteOn(key, value)} It becomes the highest ${option}, ${options[option]}.`);
    } else if (!needsNoNote(key, value)) {
      notes.push(noteOn(key, value));
    }
  }
  const deadRoute = deadRouteOf(settings);
  if (options.maxLength || options.maxBytes) {
    convertOverflow(options, settings, kind, notes);
  }
  if (options.ttlMs && deadRoute) {
    options.expiredTo = 'dead';
  }
  return { options, notes, deadRoute };
}

/** Makes a length limit drop messages only if it did so in RabbitMQ. */
function convertOverflow(
  options: Record<string, unknown>,
  settings: ReadonlyMap<string, unknown>,
  kind: 'queue' | 'subscription',
  notes: string[],
): void {
  const overflow = settings.get('overflow');
  const isDeadLettered = deadRouteOf(settings) !== undefined && overflow !== 'reject-publish';
  if (!isDeadLettered && !rejects(overflow)) {
    options.overflow = 'drop-oldest';
  } else if (kind === 'subscription') {
    delete options.maxLength;
    delete options.maxBytes;
    notes.push(overflowNotes.subscription);
  } else if (isDeadLettered) {
    notes.push(overflowNotes.queue);
  }
}

function deadRouteOf(settings: ReadonlyMap<string, unknown>): DeadLetterRoute | undefined {
  const exchange = settings.get('dead-letter-exchange');
  const key = settings.get('dead-letter-routing-key');
  return typeof exchange === 'string'
    ? { exchange, key: typeof key === 'string' ? key : undefined }
    : undefined;
}

/**
 * Whether an option that cannot be switched off needs more than its highest value. RabbitMQ writes
 * -1 for no limit.
 */
const isBeyondRange = (option: string, value: number): option is 'maxAttempts' | 'leaseMs' =>
  (option === 'maxAttempts' || option === 'leaseMs') &&
  (value < 0 || value >= groupOptions[option].max);
const rejects = (overflow: unknown) => String(overflow).startsWith('reject-publish');
const noteOn = (key: string, value: unknown) =>
  `${key} ${JSON.stringify(value)} has no equivalent. ${hints.get(key) ?? ''}`.trim();

function needsNoNote(key: string, value: unknown): boolean {
  if (key === 'queue-type') {
    return value !== 'stream';
  }
  if (key === 'max-priority') {
    return Number(value) <= limits.priorityMax;
  }
  const isConverted = ['overflow', 'dead-letter-exchange', 'dead-letter-routing-key'].includes(key);
  return isConverted || aboutStorage.test(key);
}

/**
 * Converts the regular expression of a permission to grant patterns, such as `^(a|b\..*)$` to `a`
 * and `b.*`. Undefined if it is more than names and prefixes.
 */
export function grantPatterns(expression: string): string[] | undefined {
  if (expression === '' || expression === '^$') {
    return [];
  }
  const [, group, end = ''] = /^\^\((?:\?:)?([^()]*)\)(\$|\.\*\$?)?$/.exec(expression) ?? [];
  const choices = group?.split('|').map((choice) => `^${choice}${end}`) ?? expression.split('|');
  const patterns = choices.map((choice) => {
    if (/^\^?(?:\.[*+])+\$?$/.test(choice)) {
      return '*';
    }
    const [, name, tail] = /^\^((?:[\w-]|\\[.-]|\.(?![*+]))+)(\$|(?:\.\*)*\$?)$/.exec(choice) ?? [];
    return name && name.replaceAll('\\', '') + (tail === '$' ? '' : '*');
  });
  return patterns.every((pattern) => pattern !== undefined) ? patterns : undefined;
}
