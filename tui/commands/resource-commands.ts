// The commands that queues, subscriptions and topics share.

import type { AccessAction } from '../../proto/access-table.ts';
import type { OptionTable } from '../../proto/option-spec.ts';
import {
  groupSorts,
  listSearchHelp,
  topicSorts,
} from '../../proto/shared/text/search/list-sort-and-filter.ts';
import type { CallOptions, Chasqui, CreateOptions } from '../client/client.ts';
import { deletionWarning, type Previewable, retryIfResponseLost } from '../client/internal.ts';
import { hasErrorCode } from '../operations/has-error-code.ts';
import { omitUndefined } from '../operations/omit-undefined.ts';
import { paginate } from '../operations/paginate.ts';
import { accessOf, withoutAccess } from '../text/access-text.ts';
import { optionSummary } from '../text/format-option-values.ts';
import { safeText } from '../text/safe-text.ts';
import { type CommandContext, defineCommand, type RequiredPermission } from './command.ts';
import { usageError } from './command-error.ts';
import { nameSearchOption, namesOptions } from './common-options.ts';
import { confirmFlag, planOnce } from './confirm.ts';
import { flagsForUpdate, flagsOf, readFlags, typedValues } from './flags-from-option-tables.ts';
import { warnRetainedPayloads } from './groups/remaining-payload-warning.ts';
import {
  type Argument,
  choice,
  flag,
  integer,
  type OptionSet,
  one,
  text as textOption,
} from './option.ts';
import { confirmLoss, lossAnswer, lossFlag, lossQuestion } from './option-change-loss-warning.ts';
import { withHiddenCount } from './print/forbidden-row-count.ts';
import { type TableView, text } from './print/output-view.ts';
import { withClusterStatus } from './print/placement-rows.ts';

interface Resource {
  readonly name: string;
  readonly options: Readonly<Record<string, unknown>>;
}

/** The part of a shared command that differs between queues, subscriptions and topics. */
interface Variant {
  readonly details?: string;
  readonly options?: OptionSet;
  readonly examples?: readonly string[];
}

/** A setting that `update` changes although it is no option: the filters of a subscription. */
interface OtherSetting<View> {
  /** The setting's name in the command's summary. */
  readonly noun: string;
  readonly flags: OptionSet;
  /** Converts the flags to fields of the request. Empty if none was given. */
  read(options: NamedValues): object;
  /** The present value, as a form shows it. */
  typed(view: View): Readonly<Record<string, string>>;
  /** Says what an update has changed. */
  changeText(before: View, after: View): string;
}

/**
 * Describes queues, subscriptions or topics, so that a command that they share is defined only
 * once.
 */
export interface ResourceKind<View extends Resource = Resource> {
  /** The command word, as in `chasqui sub ls`. */
  readonly noun: 'queue' | 'sub' | 'topic';
  /** The resource type's name, for use inside a sentence. */
  readonly word: 'queue' | 'subscription' | 'topic';
  readonly Word: string;
  readonly argument: Argument<string>;
  /** A name for the examples in the help. */
  readonly example: string;
  readonly ls: Variant;
  /** Adds the facts for `info` that need a call of their own. */
  completed?(view: View, context: CommandContext): Promise<View>;
  readonly rm: Variant;
  readonly update: Variant & { readonly table: OptionTable; readonly other?: OtherSetting<View> };
  calls(client: Chasqui): Previewable & {
    list(
      query: object,
      call: CallOptions,
    ): Promise<{ readonly cursor?: string | undefined; readonly hidden?: number }>;
    info(name: string, call: CallOptions): Promise<View>;
    update(name: string, patch: object, call: CallOptions): Promise<View>;
    remove(name: string, call: CallOptions): Promise<void>;
  };
  /**
   * Returns the table layout with which the `ls` command lists these resources, given its options.
   */
  table(options: Readonly<Record<string, unknown>>): TableView<never>;
  /** Formats one queue, subscription or topic for the `info` command. */
  details(view: View): string;
  /** Describes the messages that `rm` would delete. */
  content(view: View): string;
  /** Finds out what else `rm` would delete with these options, before it asks. */
  planRemoval?(
    name: string,
    options: NamedValues,
    context: CommandContext,
  ): Promise<RemovalPlan | undefined>;
}

/** The things that `rm` deletes besides the resource and its messages. */
export interface RemovalPlan {
  /** The words for them in the question. */
  readonly alsoDeleted: string | undefined;
  /** The options for `remove` that keep it from deleting more than the question said. */
  readonly conditions: object;
}

/** Describes the `create` command of queues or topics, which need only a name and options. */
export interface CreatableKind {
  readonly word: 'queue' | 'topic';
  readonly create: { readonly table: OptionTable; readonly examples: readonly string[] };
}

type NamedValues = Readonly<Record<string, unknown>>;

const nameArgument = ({ noun, argument }: ResourceKind) => ({
  [noun === 'topic' ? 'topic' : 'name']: argument,
});
const nameIn = (args: NamedValues): string => (args.topic ?? args.name) as string;

export const ifNotExistsFlag = flag('Succeed if it already exists with the given options', {
  shellOnly: true,
});
export const ifExistsFlag = flag('Succeed if it does not exist', { shellOnly: true });

export const deletedView = (word: string, Word: string) =>
  text(({ name, deleted }: { readonly name: string; readonly deleted: boolean }) =>
    deleted ? `${Word} ${name} deleted.` : `There is no ${word} ${name}.`,
  );

/**
 * Declares that a command needs a permission for the queue, subscription or topic that it names.
 */
export const needsPermission =
  ({ word }: ResourceKind, action: AccessAction) =>
  (args: NamedValues): RequiredPermission => ({ action, kind: word, name: nameIn(args) });

/**
 * Runs the SDK's `create`, and says whether the resource is new. With `ifNotExists`, the SDK
 * compares the options of an existing one.
 */
export async function createResource<View>(
  word: 'queue' | 'topic' | 'schedule',
  ifNotExists: boolean,
  create: (options: CreateOptions) => Promise<View>,
): Promise<View & { readonly created: boolean }> {
  const createNew = () => create({});
  try {
    return {
      ...(await (ifNotExists ? retryIfResponseLost(createNew) : createNew())),
      created: true,
    };
  } catch (error) {
    if (!ifNotExists || !hasErrorCode(error, `${word}_exists`)) {
      throw error;
    }
    return { ...(await create({ ifNotExists })), created: false };
  }
}

export const create = ({ word, Word, create: { table, examples } }: ResourceKind & CreatableKind) =>
  defineCommand({
    name: `${word} create`,
    summary: `Create a ${word}`,
    arguments: { [word]: { ...one(`Name of the ${word}`), label: 'name' } },
    options: { ...flagsOf(table), ifNotExists: ifNotExistsFlag },
    examples,
    client: true,
    view: () =>
      text(
        ({ name, created }: Resource & { created: boolean }) =>
          `${Word} ${name} ${created ? 'created' : 'exists already'}.`,
      ),
    async run({ args, options, context: { client, call } }) {
      const calls = (await client())[`${word}s`];
      const wanted = { name: args[word]!, ...readFlags(table, options) };
      return createResource<Resource>(word, options.ifNotExists, (more) =>
        calls.create(wanted, { ...call, ...more }),
      );
    },
  });

export const ls = (kind: ResourceKind) =>
  defineCommand({
    name: `${kind.noun} ls`,
    summary: `List ${kind.word}s with their counts and rates`,
    arguments: {},
    options: {
      ...namesOptions,
      owner: textOption('user', `Only ${kind.word}s of this user; me for your own`),
      search: nameSearchOption(listSearchHelp),
      sort: choice('by', kind.noun === 'topic' ? topicSorts : groupSorts, 'Order by; default name'),
      order: choice('way', ['asc', 'desc'], 'Smallest or largest first'),
      ...kind.ls.options,
      count: integer('Maximum number to list'),
    },
    examples: [
      `chasqui ${kind.noun} ls`,
      ...(kind.ls.examples ?? []),
      `chasqui ${kind.noun} ls --json | jq -r '.name'`,
    ],
    client: true,
    stopsWithReader: true,
    view: kind.table,
    async *run({ options: { count = Number.POSITIVE_INFINITY, ...query }, context }) {
      const calls = kind.calls(await context.client());
      const ask = withHiddenCount(context, kind.word, async (page) => {
        const response = await calls.list({ ...omitUndefined(query), ...page }, context.call);
        return { ...response, rows: (response as NamedValues)[`${kind.word}s`] as never[] };
      });
      yield* paginate(count, 'rows', ask);
    },
  });

export const info = (kind: ResourceKind) =>
  defineCommand({
    name: `${kind.noun} info`,
    summary: `Show a ${kind.word}: options, counts, rates, nodes`,
    arguments: nameArgument(kind),
    options: {},
    examples: [
      `chasqui ${kind.noun} info ${kind.example}`,
      `chasqui ${kind.noun} info ${kind.example} --json | jq '.bytes'`,
    ],
    client: true,
    view: () => text(kind.details),
    async run({ args, context }) {
      const found = await kind.calls(await context.client()).info(nameIn(args), context.call);
      const view = (await kind.completed?.(found, context)) ?? found;
      return withClusterStatus(view, context);
    },
  });

export const update = (kind: ResourceKind) =>
  defineCommand({
    name: `${kind.noun} update`,
    summary: `Change ${kind.update.other ? `${kind.update.other.noun} or ` : ''}options of a ${kind.word}`,
    ...omitUndefined({ details: kind.update.details }),
    arguments: nameArgument(kind),
    options: {
      ...flagsForUpdate(kind.update.table, kind.update.options),
      ...kind.update.other?.flags,
      yes: lossFlag,
    },
    examples: kind.update.examples ?? [`chasqui ${kind.noun} update ${kind.example} --lease 2m`],
    client: true,
    needs: needsPermission(kind, 'alter'),
    lossAnswer,
    async question({ args, options, context: { client, call } }) {
      const patch = readFlags(kind.update.table, options);
      const calls = kind.calls(await client());
      return lossQuestion(await deletionWarning(calls, nameIn(args), patch, call));
    },
    async current(args, { client, call }) {
      const view = await kind.calls(await client()).info(nameIn(args), call);
      const { options } = view;
      const access = kind.noun !== 'topic' && { access: accessOf(options) };
      return {
        ...typedValues(kind.update.table, options),
        ...access,
        ...kind.update.other?.typed(view),
      };
    },
    view: () =>
      text(({ name, options }: Resource) => {
        const { table } = kind.update;
        const summary =
          kind.noun === 'topic'
            ? optionSummary(table, options)
            : `${accessOf(options)}, ${optionSummary(table, withoutAccess(options))}`;
        return `${kind.Word} ${name}: ${safeText(summary)}.`;
      }),
    async run({ args, options, context }) {
      const { table, other } = kind.update;
      const otherFields = other?.read(options) ?? {};
      const patch = { ...readFlags(table, options), ...otherFields };
      if (Object.keys(patch).length === 0) {
        throw usageError(
          context.screen ? 'No option was changed.' : 'Name an option to change, such as --ttl.',
        );
      }

      const calls = kind.calls(await context.client());
      const name = nameIn(args);
      await confirmLoss(context, options.yes, () =>
        deletionWarning(calls, name, patch, context.call),
      );
      const before = Object.keys(otherFields).length > 0 && (await calls.info(name, context.call));
      const after = await calls.update(name, patch, context.call);
      const changeText = before && other?.changeText(before, after);
      if (changeText) {
        context.note(changeText);
      }
      return after;
    },
  });

export const rm = (kind: ResourceKind) =>
  defineCommand({
    ...kind.rm,
    name: `${kind.noun} rm`,
    summary: `Delete the ${kind.word} itself, with its messages`,
    arguments: nameArgument(kind),
    options: { yes: confirmFlag, ifExists: ifExistsFlag, ...kind.rm.options },
    examples: [
      `chasqui ${kind.noun} rm ${kind.example}`,
      `chasqui ${kind.noun} rm ${kind.example} --yes --if-exists`,
    ],
    client: true,
    needs: needsPermission(kind, 'delete'),
    async question({ args, options, context }) {
      const name = nameIn(args);
      const view = await kind.calls(await context.client()).info(name, context.call);
      const plan = await planOnce(args, async () => kind.planRemoval?.(name, options, context));
      const more = plan?.alsoDeleted ? `, and ${plan.alsoDeleted}` : '';
      return `Delete ${kind.word} ${view.name} with ${kind.content(view)}${more}?`;
    },
    view: () => deletedView(kind.word, kind.Word),
    async run({ args, options: { yes: _, ifExists, ...more }, context }) {
      const name = nameIn(args);
      const calls = kind.calls(await context.client());
      try {
        await context.confirm();
        // The plan is made for the question. With --yes, the command asks none and has no plan.
        const plan = await planOnce<RemovalPlan | undefined>(args, async () => undefined);
        const remove = () => calls.remove(name, { ...context.call, ...more, ...plan?.conditions });
        await (ifExists ? retryIfResponseLost(remove) : remove());
        await warnRetainedPayloads(kind.word, context);
        return { name, deleted: true };
      } catch (error) {
        if (ifExists && hasErrorCode(error, `${kind.word}_not_found`)) {
          return { name, deleted: false };
        }
        throw error;
      }
    },
  });
