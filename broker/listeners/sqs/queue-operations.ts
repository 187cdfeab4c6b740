// The operations that create, read, change and delete queues.

import {
  type GroupOptions,
  type Labels,
  mergeLabels,
  noEffectPrefix,
} from '../../../proto/options.ts';
import { foreignNameText } from '../../../proto/shared/text/access-denied-text.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { GroupKind } from '../../core/catalog/catalog-record.ts';
import type { QueueDefinition } from '../../router/groups/group-definition-lookup.ts';
import type { GroupView } from '../../router/lists/view-types.ts';
import { throwMissing } from './decode-request.ts';
import { mapOf } from './encode-response.ts';
import {
  attributeNames,
  attributeOf,
  attributesOf,
  labelPrefix,
  parseAttributes,
  refuseMissingProtection,
  toPatch,
  unknownAttribute,
} from './queue-attributes.ts';
import {
  arnOf,
  groupsOf,
  isFifo,
  lookUpQueue,
  noSuchQueue,
  queueOf,
  type SqsCall,
  type SqsOperation,
  urlOf,
} from './sqs-call.ts';
import { invalid, SqsError } from './sqs-error.ts';

const tagsMax = 50;
const pageMax = 1_000;
const modifiedLabel = `${labelPrefix}LastModifiedTimestamp`;
const toSeconds = (ms: number) => String(Math.floor(ms / 1000));

const createQueue: SqsOperation = async (call) => {
  const { fields, router, identity, region } = call;
  const name = fields.text('QueueName') ?? throwMissing('QueueName');
  const fifo = name.endsWith('.fifo');
  const given = parseAttributes(fields.textMap('Attributes'), fifo);
  const tags = toTagLabels([...fields.textMap('tags'), ...fields.textMap('Tags')]);
  let queue = await lookUpQueue(call, name, true);
  refuseMissingProtection(given, queue);
  if (queue === undefined) {
    checkName(name, given.get('FifoQueue') === 'true');
    const defaults = parseAttributes(
      Object.entries({ MessageRetentionPeriod: '', RedrivePolicy: '' }),
      fifo,
    );
    // The default retention period does not apply to dead letters.
    const patch = withDeadTtl(
      toPatch([...defaults, ...given], tags),
      given.has('MessageRetentionPeriod'),
    );
    try {
      await change(call, fifo, patch, (all) => router.createQueue(identity, name, all, true));
      return { QueueUrl: urlOf(call, name) };
    } catch (error) {
      // Workers that start together all create their queue.
      if (error instanceof BrokerError && error.code === 'queue_exists') {
        queue = await lookUpQueue(call, name, true);
      }
      if (queue === undefined) {
        throw error;
      }
    }
  }
  mustMatchExisting(queue, given, region);
  const policy = given.get('RedrivePolicy');
  if (policy && (await mustSetPolicy(call, queue))) {
    await update(call, queue, toPatch([['RedrivePolicy', policy]], {}));
  }
  return { QueueUrl: urlOf(call, name) };
};

/** Throws unless CreateQueue may return an existing queue in place of a new one. */
function mustMatchExisting(
  queue: QueueDefinition,
  given: ReturnType<typeof parseAttributes>,
  region: string,
): void {
  if (queue.foreign) {
    throw new SqsError('QueueNameExists', foreignNameText(queue.name, queue.owner));
  }
  const [other] =
    [...given].find(([attribute, value]) => attributeOf(queue, attribute, region) !== value) ?? [];
  if (other) {
    throw new SqsError(
      'QueueNameExists',
      `A queue of this name exists, with another value for ${other}.`,
    );
  }
}

/** Lets the retention period of a patch apply to dead letters too, if `limitsDead` is true. */
function withDeadTtl(patch: Partial<GroupOptions>, limitsDead: boolean): Partial<GroupOptions> {
  return limitsDead && patch.ttlMs ? { ...patch, deadTtlMs: patch.ttlMs } : patch;
}

/**
 * Whether CreateQueue sets an existing RedrivePolicy again: to take it over, or to report that its
 * target is missing.
 */
async function mustSetPolicy(
  call: SqsCall,
  { deadToOutdated, isDeadToStopped, options }: QueueDefinition,
) {
  return (
    deadToOutdated ||
    (isDeadToStopped && (await lookUpQueue(call, options.deadTo!, false)) === undefined)
  );
}

function checkName(name: string, fifo: boolean): void {
  if (/^(?=.{1,80}$)[\w-]+(?:\.fifo)?$/.test(name) && fifo === name.endsWith('.fifo')) {
    return;
  }
  throw invalid(
    'A name has 1 to 80 letters, digits, - and _. The ending .fifo and FifoQueue require each other. ' +
      'For a name with other dots, use chasqui queue create.',
  );
}

/**
 * Checks the target of a redrive policy, makes a change with `write`, and warns of attributes
 * without an effect.
 */
async function change(
  call: SqsCall,
  fifo: boolean,
  patch: Partial<GroupOptions>,
  write: (patch: Partial<GroupOptions>) => Promise<{ readonly name: string }>,
): Promise<undefined> {
  const target = patch.deadTo && (await lookUpQueue(call, patch.deadTo, false));
  if (patch.deadTo && (!target || isFifo(target) !== fifo)) {
    throw invalid(
      `The target of the RedrivePolicy must be an existing ${fifo ? 'FIFO' : 'standard'} queue.`,
    );
  }
  const { name: queue } = await write(patch);
  const labels = Object.keys(mergeLabels(patch.labels)).filter((label) =>
    label.startsWith(noEffectPrefix),
  );
  if (labels.length > 0) {
    call.log.warn({ queue, labels }, 'these SQS attributes are only stored: they protect nothing');
  }
}

const update = (call: SqsCall, queue: QueueDefinition, patch: Partial<GroupOptions>) =>
  change(call, isFifo(queue), patch, (all) =>
    call.router.updateQueue(call.identity, queue.name, all, true),
  );

const setQueueAttributes: SqsOperation = async (call) => {
  const queue = await queueOf(call, true);
  const given = parseAttributes(call.fields.textMap('Attributes'), isFifo(queue));
  if (given.size === 0) {
    throwMissing('Attributes');
  }
  if (given.has('FifoQueue') && given.get('FifoQueue') !== String(isFifo(queue))) {
    throw new SqsError(
      'InvalidAttributeValue',
      'FifoQueue cannot be changed. Create a new queue instead.',
    );
  }
  refuseMissingProtection(given, queue);
  const patch = toPatch(given, { [modifiedLabel]: toSeconds(call.now()) });
  // A queue that keeps its dead letters must not begin to lose them because a tool sets its
  // attributes again.
  return update(call, queue, withDeadTtl(patch, Boolean(queue.options.deadTtlMs)));
};

/** The counts by name. SQS has no word for a dead letter that stays in its queue. */
const countNames: Readonly<Record<string, (group: GroupView) => number>> = {
  ApproximateNumberOfMessages: ({ counts, runnable = 0 }) => counts.ready + runnable,
  ApproximateNumberOfMessagesNotVisible: ({ counts }) => counts.leased + counts.dead,
  ApproximateNumberOfMessagesDelayed: ({ counts, runnable = 0 }) => counts.scheduled - runnable,
};

const getQueueAttributes: SqsOperation = async (call) => {
  const queue = await queueOf(call, true);
  const asked = call.fields.texts('AttributeNames');
  const isAsked = ([name]: readonly [string, unknown]) =>
    asked.includes('All') || asked.includes(name);
  const created = toSeconds(queue.createdAt);
  const facts = {
    QueueArn: arnOf(call, queue.name),
    CreatedTimestamp: created,
    LastModifiedTimestamp: queue.options.labels?.[modifiedLabel] ?? created,
  };
  const known = ['All', ...attributeNames, ...Object.keys({ ...facts, ...countNames })];
  for (const name of asked) {
    if (!known.includes(name)) {
      throw unknownAttribute(name);
    }
  }
  const all = [...Object.entries(facts), ...attributesOf(queue, call.region)];
  if (Object.entries(countNames).some(isAsked)) {
    const { router, identity, kind } = call;
    const group = await (kind === 'queue'
      ? router.getQueue(identity, queue.name)
      : router.subscriptions.get(identity, queue.name));
    for (const [name, countOf] of Object.entries(countNames)) {
      all.push([name, String(countOf(group))]);
    }
  }
  return { Attributes: mapOf(all.filter(isAsked)) };
};

/** The beginning of a `NextToken` that has passed all queues. */
const pastQueues = 'subscriptions.';

/**
 * Lists a page of queues, then of subscriptions. As at AWS, only a request with `MaxResults` gets a
 * `NextToken`.
 */
async function listUrls(
  call: SqsCall,
  filter: { readonly prefix: string } | { readonly deadTo: string },
) {
  const max = call.fields.integer('MaxResults', 1, pageMax);
  const token = call.fields.text('NextToken') ?? '';
  const urls: string[] = [];
  const addPage = async (kind: GroupKind, cursor: string) => {
    const remaining = (max ?? pageMax) - urls.length;
    const query = { ...filter, limit: remaining || 1, ...(cursor && { cursor }) };
    const page = await call.router.queueDefinitions.list(call.identity, query, kind);
    if (page.items.length > remaining) {
      return pastQueues;
    }
    urls.push(...page.items.map((name) => urlOf(call, name, kind)));
    return page.cursor && (kind === 'queue' ? '' : pastQueues) + page.cursor;
  };
  const next = token.startsWith(pastQueues)
    ? await addPage('subscription', token.slice(pastQueues.length))
    : ((await addPage('queue', token)) ?? (await addPage('subscription', '')));
  return { urls, NextToken: max && next };
}

const isTag = (label: string) => !label.startsWith(labelPrefix);

/**
 * A label cannot be empty, so an empty tag is stored as `""`. A tag of only such quotes gets two
 * more.
 */
const toLabelValue = (tag: string) => (/^(?:"")*$/.test(tag) ? `${tag}""` : tag);
const toTagValue = (label: string) => (/^(?:"")+$/.test(label) ? label.slice(2) : label);

/** Checks new tags, and returns them as labels. `before` are the labels that the queue has. */
function toTagLabels(tags: readonly [string, string][], before?: Labels): Labels {
  if (tags.some(([key, value]) => !isTag(key) || key.length > 128 || value.length > 256)) {
    throw invalid(
      `A tag's key has 1 to 128 characters and does not begin with ${labelPrefix} Its value has up to 256.`,
    );
  }
  const labels = Object.fromEntries(tags.map(([key, value]) => [key, toLabelValue(value)]));
  if (Object.keys({ ...before, ...labels }).filter(isTag).length <= tagsMax) {
    return labels;
  }
  throw invalid(`A queue has at most ${tagsMax} tags.`);
}

const unsupported = (instead: string) => async () => {
  throw new SqsError(
    'UnsupportedOperation',
    `Chasqui does not have this operation. Use ${instead}.`,
  );
};

export const readingOperations: Readonly<Record<string, SqsOperation>> = {
  GetQueueAttributes: getQueueAttributes,
  async GetQueueUrl(call) {
    const name = call.fields.required('QueueName');
    const kind = await call.router.queueDefinitions.findKind(call.identity, name);
    if (kind === undefined) {
      throw noSuchQueue();
    }
    return { QueueUrl: urlOf(call, name, kind) };
  },
  async ListQueues(call) {
    const { urls, NextToken } = await listUrls(call, {
      prefix: call.fields.text('QueueNamePrefix') ?? '',
    });
    return { QueueUrls: urls.length > 0 ? urls : undefined, NextToken };
  },
  async ListDeadLetterSourceQueues(call) {
    const { urls, NextToken } = await listUrls(call, { deadTo: (await queueOf(call, true)).name });
    return call.kind === 'queue' ? { queueUrls: urls, NextToken } : { queueUrls: [] };
  },
  async ListQueueTags(call) {
    const labels = Object.entries((await queueOf(call, true)).options.labels ?? {});
    return {
      Tags: mapOf(
        labels.filter(([name]) => isTag(name)).map(([name, value]) => [name, toTagValue(value)]),
      ),
    };
  },
  AddPermission: unsupported('chasqui grant'),
  RemovePermission: unsupported('chasqui grant'),
  StartMessageMoveTask: unsupported('chasqui queue move'),
  CancelMessageMoveTask: unsupported('chasqui queue move'),
  ListMessageMoveTasks: unsupported('chasqui queue move'),
};

/** The operations that the audit log records. */
export const changingOperations: Readonly<Record<string, SqsOperation>> = {
  CreateQueue: createQueue,
  SetQueueAttributes: setQueueAttributes,
  async TagQueue(call) {
    const queue = await queueOf(call, true);
    const tags = call.fields.textMap('Tags');
    if (tags.length === 0) {
      throwMissing('Tags');
    }
    return update(call, queue, { labels: toTagLabels(tags, queue.options.labels) });
  },
  async UntagQueue(call) {
    const queue = await queueOf(call, true);
    const keys = call.fields.texts('TagKeys');
    if (keys.length === 0) {
      throwMissing('TagKeys');
    }
    return update(call, queue, {
      labels: Object.fromEntries(keys.filter(isTag).map((key) => [key, ''])),
    });
  },
  async PurgeQueue(call) {
    await groupsOf(call).purge(call.identity, (await queueOf(call)).name, 'all');
  },
  async DeleteQueue(call) {
    await call.router.deleteQueue(call.identity, (await queueOf(call)).name, { ifEmpty: false });
  },
};
