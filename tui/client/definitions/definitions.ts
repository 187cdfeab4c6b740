import { ChasquiError, type Issue } from '../chasqui-error.ts';
import { ignoreErrorCode } from '../resources/create-if-not-exists.ts';
import { printRejection } from '../safe-callbacks.ts';
import { retryIfResponseLost } from '../transport/retry-lost-response.ts';
import type { CallOptions } from '../transport/transport.ts';
import { refuseUnknownOptions } from '../unknown-option-checks.ts';
import { checkDefinitions } from './check-definitions.ts';
import { type DefinitionClients, definitionCrudCalls } from './definition-crud-calls.ts';
import {
  type DefinitionSet,
  exportedItem,
  isSameUser,
  keyOf,
  kinds,
  needsAdmin,
} from './definition-schema.ts';
import { warningOf, withoutDeletions } from './deleting-changes.ts';
import {
  type BrokerState,
  type Change,
  type ExistingDefinition,
  planChanges,
  referencedKeys,
} from './plan-changes.ts';
import { Secret } from './redacted-secret.ts';

export interface PlanOptions extends CallOptions {
  /**
   * Deletes the empty resources that are not in the definitions. Without a `queues` list, no queue
   * is deleted, and so on.
   */
  readonly prune?: boolean | undefined;
  /**
   * Also changes the options that delete stored messages or results, such as a shorter `ttlMs` or
   * `keepResultsMs`. Otherwise they stay, and the result lists them in a change with the action
   * `keep`.
   */
  readonly deleteMessages?: boolean | undefined;
  /**
   * Called with a warning for each existing schedule whose cron expression is ambiguous, and by
   * `apply` for each change that deletes messages, or is left out because it would. Default:
   * `console.warn`.
   */
  readonly onWarning?: ((text: string) => void) | undefined;
}

export interface ExportOptions extends CallOptions {
  /** Called with a warning that names the omitted webhooks, if any. Default: `console.warn`. */
  readonly onWarning?: ((text: string) => void) | undefined;
}

/** A program may pass the same options to `plan`, `carryOut` and `apply`. */
const planOptions = { prune: true, deleteMessages: true, onWarning: true } as const;

/** The maximum number of concurrent changes. */
const batchMax = 32;

/**
 * Exports and applies the definitions of a broker: users, topics, queues, subscriptions, schedules
 * and grants.
 */
export class Definitions {
  readonly #api: DefinitionClients;

  constructor(api: DefinitionClients) {
    this.#api = api;
  }

  /**
   * Returns all definitions that you may see, without secrets, webhooks and most defaults. Only
   * admins get users and grants.
   */
  async export(options: ExportOptions = {}): Promise<DefinitionSet> {
    refuseUnknownOptions(options, 'export(…)', { onWarning: true });

    const { onWarning = console.warn, ...call } = options;
    const { existing, isAdmin } = await this.#read(call);
    const all = [...existing.values()];
    const needed = new Set(all.flatMap(({ item }) => referencedKeys(item)));
    const exported = all.filter(
      ({ kind, item, isAutomatic }) => !isAutomatic || needed.has(keyOf(kind, item)),
    );
    const withWebhook = exported.filter(({ item }) => item.webhook);
    if (withWebhook.length > 0) {
      printRejection('onWarning', onWarning(omittedWebhooksText(withWebhook)));
    }

    const sections = readableKinds(isAdmin).map((kind) => [
      `${kind}s`,
      exported.filter((one) => one.kind === kind).map(({ item }) => exportedItem(kind, item)),
    ]);
    return Object.fromEntries(sections);
  }

  /**
   * Lists the differences between definitions and the broker. Changes nothing.
   * @throws ChasquiError `invalid_request`, with an issue for each mistake in the definitions.
   */
  async plan(wanted: DefinitionSet, options: PlanOptions = {}) {
    refuseUnknownOptions(options, 'plan(definitions, …)', planOptions);

    const { prune = false, deleteMessages: _, onWarning = console.warn, ...call } = options;
    const { definitions, issues } = checkDefinitions(wanted);
    if (issues.length > 0) {
      throw refusal(issues);
    }
    const state = await this.#read(call);
    const plan = planChanges(definitions, state, prune);
    const retimed = plan.filter(({ fields }) => fields.some(({ field }) => isTiming(field)));
    const retimedByName = new Map(retimed.map((change) => [change.name, change]));
    for (const { name, cron = '', timezone = '', everyMs } of definitions.schedules ?? []) {
      const change = retimedByName.get(name);
      const warning = state.existing.get(keyOf('schedule', { name }))?.item.warning;
      if (change === undefined && warning) {
        printRejection('onWarning', onWarning(String(warning)));
      }
      if (change === undefined) {
        continue;
      }
      const times = this.#api.schedules.times(everyMs ? { everyMs } : { cron, timezone }, call);
      Object.assign(change, await times.catch(asConflict));
    }
    for (const batch of batchesOf(plan)) {
      const warnings = await Promise.all(batch.map((one) => warningOf(this.#api, one, call)));
      for (const [index, warning] of warnings.entries()) {
        Object.assign(batch[index]!, warning && { warning });
      }
    }
    return plan;
  }

  /**
   * Makes the broker match the definitions, and returns the changes. It is idempotent, even with
   * concurrent calls. Options whose change would delete messages stay: see `deleteMessages`.
   * @throws ChasquiError `invalid_request` for a mistake or a conflict. Nothing is changed then.
   */
  async apply(wanted: DefinitionSet, options: PlanOptions = {}): Promise<Change[]> {
    refuseUnknownOptions(options, 'apply(definitions, …)', planOptions);

    const plan = await this.plan(wanted, options);
    const done = await Array.fromAsync(this.carryOut(plan, options));
    return done.filter(({ action, reason }) => action !== 'keep' || reason !== undefined);
  }

  /**
   * Makes the changes of a plan, several at a time, and yields the completed ones in order. After
   * an error it starts no more changes, and the completed ones stay. If messages have arrived in a
   * resource since the plan was made, it is not deleted, and its change has the action `keep`.
   * @throws ChasquiError `invalid_request` before the first change, if the plan has a conflict.
   */
  async *carryOut(
    plan: readonly Change[],
    options: PlanOptions = {},
  ): AsyncGenerator<Change, void, undefined> {
    refuseUnknownOptions(options, 'carryOut(plan, …)', planOptions);

    const { prune: _, deleteMessages, onWarning = console.warn, ...call } = options;
    const conflicts = plan.filter(({ action }) => action === 'conflict');
    if (conflicts.length > 0) {
      throw refusal(conflicts.map(({ path = '', reason = '' }) => ({ path, message: reason })));
    }
    const { username } = await this.#api.users.me(call);
    const allowed = deleteMessages === true ? plan : await this.#withoutDeletions(plan, call);
    for (const batch of batchesOf(allowed)) {
      const outcomes = await Promise.allSettled(
        batch.map((change) => this.#make(change, username, call)),
      );
      for (const { value } of outcomes.filter((outcome) => outcome.status === 'fulfilled')) {
        const sentence = deletionTextOf(value);
        if (sentence !== undefined) {
          printRejection('onWarning', onWarning(sentence));
        }
        yield value;
      }
      const failed = outcomes.find((outcome) => outcome.status === 'rejected');
      if (failed !== undefined) {
        throw failed.reason;
      }
    }
  }

  async #withoutDeletions(plan: readonly Change[], options: CallOptions): Promise<Change[]> {
    const changes: Change[] = [];
    for (const change of plan) {
      const isSafe = change.warning === undefined;
      changes.push(...(isSafe ? [change] : await withoutDeletions(this.#api, change, options)));
    }
    return changes;
  }

  async #make(change: Change, me: string, options: CallOptions): Promise<Change> {
    if (change.action === 'create' || change.action === 'update') {
      const reason = await this.#write(change, me, options);
      return reason === undefined ? change : { ...change, reason };
    }
    if (change.action !== 'delete') {
      return change;
    }
    const calls = definitionCrudCalls(this.#api, options)[change.kind];
    const reason = await retryIfResponseLost(async () => calls.remove?.(change.name))
      .catch(ignoreErrorCode(`${change.kind}_not_found`))
      .catch(reasonIfInUse);
    return typeof reason === 'string' ? { ...change, action: 'keep', reason } : change;
  }

  /** Creates or updates a resource. Returns a sentence if a new owner leaves its webhook stopped. */
  async #write(
    { action, kind, name, fields }: Change,
    me: string,
    options: CallOptions,
  ): Promise<string | undefined> {
    const calls = definitionCrudCalls(this.#api, options)[kind];
    const { owner, ...values } = Object.fromEntries(
      fields.map(({ field, to }) => [field, to instanceof Secret ? to.reveal() : to]),
    );
    // An update changes only the labels that it names.
    const oldLabels = Object.keys(fields.find(({ field }) => field === 'labels')?.from ?? {});
    if (values.labels) {
      values.labels = {
        ...Object.fromEntries(oldLabels.map((old) => [old, ''])),
        ...values.labels,
      };
    }
    // The owner of a grant is a limit, so nothing is handed over.
    if (kind === 'grant') {
      await calls[action as 'create' | 'update'](name, { owner, ...values });
      return;
    }
    if (action === 'create') {
      await calls.create(name, values);
    } else if (Object.keys(values).length > 0) {
      await calls.update(name, values);
    }
    const from = fields.find(({ field }) => field === 'owner')?.from ?? me;
    if (owner === undefined || isSameUser(owner, from)) {
      return;
    }
    const handover = { to: String(owner), pattern: name, kind: kind as 'queue' };
    const { affected } = await retryIfResponseLost(() =>
      this.#api.users.handOver(String(from), handover, options),
    );
    const webhook = affected?.find((one) => one.stopped && one.kind !== 'schedule');
    return (
      webhook &&
      `Its webhook to ${webhook.target} is stopped. If you trust the URL, add webhook to the definition, and apply again.`
    );
  }

  async #read(options: CallOptions): Promise<BrokerState> {
    // Asking for the permissions also brings the node's catalog up to date.
    const [{ username }, { actions, closed }] = await Promise.all([
      this.#api.users.me(options),
      this.#api.users.rights({}, options),
    ]);
    const isAdmin = actions.includes('manageUsers');
    const calls = definitionCrudCalls(this.#api, options);
    const existing = new Map<string, ExistingDefinition>();
    for (const kind of readableKinds(isAdmin)) {
      for (const found of await calls[kind].list()) {
        existing.set(keyOf(kind, found.item), { kind, ...found });
      }
    }
    return { existing, user: username, isAdmin, isClosed: closed };
  }
}

/**
 * Splits a plan into batches of independent changes: neighbours with the same kind and action.
 * Users go one by one, because a node limits how many passwords it hashes at a time. A change of
 * `deadTo` waits for the changes before it.
 */
function batchesOf(plan: readonly Change[]): Change[][] {
  const batches: Change[][] = [];
  for (const change of plan) {
    const last = batches.at(-1) ?? [];
    const isAlike = last[0]?.kind === change.kind && last[0].action === change.action;
    const isAlone =
      change.kind === 'user' || change.fields.some(({ field, to }) => field === 'deadTo' && to);
    if (isAlike && !isAlone && last.length < batchMax) {
      last.push(change);
    } else {
      batches.push([change]);
    }
  }
  return batches;
}

function omittedWebhooksText(groups: readonly ExistingDefinition[]): string {
  const names = groups.map(({ kind, item }) => `${kind} ${item.name}`).join(', ');
  return `The export omits the webhooks of: ${names}. Applying it keeps them on this broker, but does not create them on another.`;
}

/** The sentence about the messages that a change deletes, or would have deleted. */
const deletionTextOf = ({ action, fields, reason, warning }: Change) =>
  action === 'keep' && fields.length > 0 ? reason : warning;

const isTiming = (field: string) => ['cron', 'timezone', 'everyMs'].includes(field);
const asConflict = (error: ChasquiError) =>
  error.status === 400 ? { action: 'conflict', reason: error.message } : Promise.reject(error);
const readableKinds = (isAdmin: boolean) => kinds.filter((kind) => isAdmin || !needsAdmin(kind));

/**
 * Returns a node's reason for not deleting a resource that has just come into use. Throws any other
 * error.
 */
function reasonIfInUse(error: unknown): string {
  if (error instanceof ChasquiError && ['queue_not_empty', 'topic_in_use'].includes(error.code)) {
    return error.message;
  }
  throw error;
}

function refusal(issues: readonly Issue[]): ChasquiError {
  const { path, message } = issues[0]!;
  const detail = `Nothing was changed. ${path && `${path}: `}${message}`;
  return new ChasquiError('invalid_request', { detail, issues });
}
