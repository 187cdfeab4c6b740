// Converts between the attributes of an SQS queue and the options of a Chasqui queue.
import { limits } from '../../../proto/limits.ts';
import {
  arnLabel,
  type GroupOptions,
  type Labels,
  noEffectPrefix,
} from '../../../proto/options.ts';
import type { QueueDefinition } from '../../router/groups/group-definition-lookup.ts';
import { integerIn, isObject, parseObject } from './decode-request.ts';
import { arnOf, isFifo, nameIn } from './sqs-call.ts';
import { SqsError } from './sqs-error.ts';

type Patch = Partial<GroupOptions>;

/** The beginning of the labels that hold attributes. All other labels are tags. */
export const labelPrefix = 'sqs.';

interface Attribute {
  /** Describes the valid values, for an error. */
  readonly rule: string;
  /** Returns a value in its normal form, or undefined if it is invalid. */
  parse(text: string): string | undefined;
  /** The value of an attribute that is not set. */
  readonly initial?: string;
  readonly fifoOnly?: true;
  /** The attribute is only stored, although its name promises protection. */
  readonly noEffect?: true;
  /** Reads the value from a queue. An attribute without `read` and `write` is a label. */
  read?(queue: QueueDefinition, region: string): string | undefined;
  write?(value: string): Patch;
}

const integer = (min: number, max: number, initial?: number) => ({
  rule: `an integer from ${min} to ${max}`,
  parse: (text: string) => integerIn(text, min, max)?.toString(),
  ...(initial !== undefined && { initial: String(initial) }),
});
const choice = (...words: [string, string]) => ({
  rule: words.join(' or '),
  parse: (text: string) => words.find((word) => word.toLowerCase() === text.toLowerCase()),
  initial: words[0],
});
const flag = choice('false', 'true');
const policy = {
  rule: 'a JSON object',
  parse: (text: string) => parseObject(text) && text,
  noEffect: true,
} as const;

const retentionMax = 1_209_600;
const seconds = (ms: number) => String(Math.ceil(ms / 1000));
const zeroLabel = `${labelPrefix}VisibilityTimeout`;

const attributes = {
  VisibilityTimeout: {
    ...integer(0, 43_200, 30),
    read: ({ options: { leaseMs, labels } }) =>
      leaseMs === limits.leaseMsMin && labels?.[zeroLabel] === '0' ? '0' : seconds(leaseMs),
    write: (value) => ({
      leaseMs: Math.max(limits.leaseMsMin, Number(value) * 1000),
      labels: { [zeroLabel]: value === '0' ? value : '' },
    }),
  },
  MessageRetentionPeriod: {
    ...integer(60, retentionMax, 345_600),
    read: ({ options }) => seconds(options.ttlMs || retentionMax * 1000),
    write: (value) => ({ ttlMs: Number(value) * 1000 }),
  },
  DelaySeconds: integer(0, 900, 0),
  ReceiveMessageWaitTimeSeconds: integer(0, 20, 0),
  MaximumMessageSize: integer(1024, limits.sqsMessageBytesMax, limits.sqsMessageBytesMax),
  FifoQueue: {
    ...flag,
    fifoOnly: true,
    read: (queue) => String(isFifo(queue)),
    write: (value) => ({ ordered: value === 'true' ? 'key' : 'none' }),
  },
  ContentBasedDeduplication: { ...flag, fifoOnly: true },
  DeduplicationScope: { ...choice('queue', 'messageGroup'), fifoOnly: true },
  FifoThroughputLimit: { ...choice('perQueue', 'perMessageGroupId'), fifoOnly: true },
  RedrivePolicy: {
    rule: `JSON with a deadLetterTargetArn and a maxReceiveCount from 1 to ${limits.maxAttemptsMax}`,
    parse(text) {
      const { deadLetterTargetArn, maxReceiveCount: count = 10 } = parseObject(text) ?? {};
      const maxReceiveCount = integerIn(count, 1, limits.maxAttemptsMax);
      const isValid =
        typeof deadLetterTargetArn === 'string' && nameIn(deadLetterTargetArn) && maxReceiveCount;
      return isValid ? JSON.stringify({ deadLetterTargetArn, maxReceiveCount }) : undefined;
    },
    read({ options: { deadTo, maxAttempts, labels } }, region) {
      const given = labels?.[arnLabel] ?? '';
      const deadLetterTargetArn =
        deadTo && (nameIn(given) === deadTo ? given : arnOf({ region }, deadTo));
      return deadTo && JSON.stringify({ deadLetterTargetArn, maxReceiveCount: maxAttempts });
    },
    write(value) {
      const { deadLetterTargetArn: arn = '', maxReceiveCount = limits.maxAttemptsMax } = JSON.parse(
        value || '{}',
      );
      return { deadTo: nameIn(arn), maxAttempts: maxReceiveCount, labels: { [arnLabel]: arn } };
    },
  },
  Policy: policy,
  RedriveAllowPolicy: policy,
  KmsMasterKeyId: { rule: 'a text', parse: (text) => text, noEffect: true },
  KmsDataKeyReusePeriodSeconds: { ...integer(60, 86_400), noEffect: true },
  SqsManagedSseEnabled: { ...flag, noEffect: true },
} satisfies Record<string, Attribute>;

export type AttributeName = keyof typeof attributes;
export const attributeNames = Object.keys(attributes) as AttributeName[];
const specOf = (name: AttributeName): Attribute => attributes[name];
const labelOf = (name: AttributeName) =>
  (specOf(name).noEffect ? noEffectPrefix : labelPrefix) + name;

export const unknownAttribute = (name: string) =>
  new SqsError('InvalidAttributeName', `Unknown Attribute ${name}.`);

/**
 * Reads an attribute, or returns an empty text if it has no value. A label with an invalid value
 * counts as absent.
 */
export function attributeOf(queue: QueueDefinition, name: AttributeName, region = ''): string {
  const { read, parse, initial = '' } = specOf(name);
  const label = queue.options.labels?.[labelOf(name)];
  return (read ? read(queue, region) : label && parse(label)) ?? initial;
}

/**
 * The attributes that a queue has, without the read-only ones. A RedrivePolicy that has stopped is
 * left out.
 */
export function attributesOf(queue: QueueDefinition, region: string): [string, string][] {
  const names = attributeNames.filter((name) =>
    name === 'RedrivePolicy' ? !queue.isDeadToStopped : isFifo(queue) || !specOf(name).fifoOnly,
  );
  return names
    .map((name): [string, string] => [name, attributeOf(queue, name, region)])
    .filter(([, value]) => value);
}

/**
 * Checks the attributes of a request, and returns them in their normal form. An empty value means
 * the default.
 */
export function parseAttributes(
  given: readonly [string, string][],
  fifo: boolean,
): Map<AttributeName, string> {
  const parsed = given.map(([name, text]): [AttributeName, string] => {
    if (!Object.hasOwn(attributes, name)) {
      throw unknownAttribute(name);
    }
    const { parse, initial = '', rule, fifoOnly } = specOf(name as AttributeName);
    const value =
      text === '' || (name === 'RedrivePolicy' && text === '{}') ? initial : parse(text);
    if (value === undefined) {
      throw new SqsError('InvalidAttributeValue', `${name} must be ${rule}.`);
    }
    if (fifoOnly && !fifo && value !== initial && name !== 'FifoQueue') {
      throw new SqsError('InvalidAttributeName', `Only a FIFO queue has the attribute ${name}.`);
    }
    return [name as AttributeName, value];
  });
  return new Map(parsed);
}

/**
 * Refuses attributes that promise a protection which a node does not give. A queue may have such a
 * value from an earlier release. Repeating that value changes nothing, and passes.
 */
export function refuseMissingProtection(
  given: ReadonlyMap<AttributeName, string>,
  queue: QueueDefinition | undefined,
): void {
  for (const [name, value] of given) {
    const problem = protectionProblem(name, value);
    if (problem && value !== (queue && attributeOf(queue, name))) {
      throw new SqsError('InvalidAttributeValue', problem);
    }
  }
}

function protectionProblem(name: AttributeName, value: string): string | undefined {
  const { initial: off = '' } = specOf(name);
  if ((name === 'SqsManagedSseEnabled' || name === 'KmsMasterKeyId') && value !== off) {
    return (
      `Chasqui does not encrypt stored messages, so ${name} must be ${off || 'empty'} or omitted. ` +
      "To protect them, encrypt the node's disk or database."
    );
  }

  const statements = name === 'Policy' ? [parseObject(value)?.Statement].flat() : [];
  if (statements.some((statement) => isObject(statement) && statement.Effect === 'Deny')) {
    return (
      'Chasqui does not enforce a Policy, so remove its Deny statements. ' +
      'To keep other users out, run chasqui queue update NAME --private yes.'
    );
  }
  return undefined;
}

/**
 * Converts parsed attributes to a change of options. A label is not stored while it has its
 * default.
 */
export function toPatch(values: Iterable<[AttributeName, string]>, otherLabels: Labels): Patch {
  let patch: Patch = { labels: otherLabels };
  for (const [name, value] of values) {
    const { write, initial } = specOf(name);
    const change = write?.(value) ?? {
      labels: { [labelOf(name)]: value === initial ? '' : value },
    };
    patch = { ...patch, ...change, labels: { ...patch.labels, ...change.labels } };
  }
  return patch;
}
