import {
  DeleteMatchesRequest,
  type MatchesPage,
  MatchesQuery,
  type Postponement,
  PostponeRequest,
  type RetryPostponedResult,
} from '../../../proto/http/search-matches.ts';
import { limits } from '../../../proto/limits.ts';
import { mergePartitionRules } from '../../../proto/shared/merge-postpone-rules.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { parseRate, rateRule } from '../../../proto/shared/text/parse-rate.ts';
import { ruleSearchProblem } from '../../../proto/shared/text/search/check-postpone-search.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { AccessAction, Actor } from '../../core/catalog/access/authorize.ts';
import { authorized } from '../../core/catalog/access/require-access.ts';
import type { GroupKind } from '../../core/catalog/catalog-record.ts';
import { decodePostponeRule, hasConditions } from '../../core/postpone/stored-postpone-rule.ts';
import { formatMessageId, parseMessageId } from '../../core/routing/message-id.ts';
import { parseSearchInSteps } from '../../core/search/parse-search.ts';
import type { GroupPart, PostponementPart } from '../../runtime/queries/partition-query-types.ts';
import type { CatalogService, RoutingTarget } from '../catalog-service.ts';
import { checkFields } from '../input-checks.ts';
import type { GroupView } from '../lists/view-types.ts';
import { pageOfGroup } from '../messages/read-messages.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { postponeRuleOf } from './divide-postpone-rule.ts';

/** A call that undoes a postponement responds after about this time, also if messages are left. */
const retryForMs = 1_000;

const instant = (ms: number) => new Date(ms).toISOString();

/** The calls that list, delete and postpone the matches of a search in a queue or subscription. */
export class SearchMatchService {
  readonly #catalog: CatalogService;
  readonly #kind: GroupKind;
  /** The deletion that made the last event. One deletion takes many calls, and makes one event. */
  #recordedDeletion = '';

  constructor(catalog: CatalogService, kind: GroupKind) {
    this.#catalog = catalog;
    this.#kind = kind;
  }

  /** Lists a page of the ids of matches. Without a search, all messages in the state match. */
  list(
    actor: Actor,
    name: string,
    query: MatchesQuery,
    signal?: AbortSignal,
  ): Promise<MatchesPage> {
    return this.#use(actor, 'browse', name, async (target) => {
      checkFields(MatchesQuery, query);
      const { state = 'ready', search = '', limit = limits.matchesMax } = query;
      parseSearchInSteps(search, 0);
      const selection = { type: 'matches', group: target.record.id, state, search } as const;
      const {
        items,
        looked = 0,
        unexamined,
        cursor,
      } = await pageOfGroup(
        target,
        { ...query, limit, search },
        {
          kind: state === 'retrying' ? 's' : state[0]!,
          ask: (port, from, until) => port.query({ ...selection, from, until }, signal),
          toItem: (partition, { offset, publishedAt, mayExpire }) => ({
            id: formatMessageId(partition, offset),
            publishedAt,
            mayExpire,
          }),
        },
      );
      const newest = items.length > 0 && {
        newestAt: instant(Math.max(...items.map((one) => one.publishedAt))),
      };
      return {
        ids: items.map(({ id }) => id),
        looked,
        ...(unexamined !== undefined && { unexamined }),
        ...newest,
        ...(items.some(({ mayExpire }) => mayExpire) && { mayExpire: true }),
        ...(cursor !== undefined && { cursor }),
      };
    });
  }

  /** Deletes those of the listed messages that are still in their state, and still match. */
  delete(actor: Actor, name: string, request: DeleteMatchesRequest): Promise<{ deleted: number }> {
    return this.#use(actor, 'deleteMessage', name, async (target) => {
      checkFields(DeleteMatchesRequest, request);
      mustSelect(request.search);
      if (Number.isNaN(Date.parse(request.newestAt))) {
        throw invalid('newestAt is not a time.');
      }
      const positions = [...new Set(request.ids)].map(parseMessageId);
      let deleted = 0;
      for (const [partition, own] of Map.groupBy(positions, (position) => position.partition)) {
        const port = target.port(partition);
        const offsets = own.map(({ offset }) => offset).sort((a, b) => a - b);
        while (port !== undefined && offsets.length > 0) {
          deleted += await deleteBatch(
            actor,
            target,
            port,
            request,
            offsets.splice(0, limits.sliceMax),
          );
          if (deleted > 0) {
            this.#recordDeletion(actor, target, request);
          }
        }
      }
      if (deleted === 0) {
        await target.mustExist();
      }
      return { deleted };
    });
  }

  #recordDeletion(
    actor: Actor,
    { record }: RoutingTarget,
    { state, search, newestAt }: DeleteMatchesRequest,
  ): void {
    const deletion = JSON.stringify([actor.user, record.id, state, search, newestAt]);
    if (deletion !== this.#recordedDeletion) {
      this.#catalog.recordLoss('matches_deleted', actor, record);
    }
    this.#recordedDeletion = deletion;
  }

  /**
   * Sets the rule of postponement. The leaders then test the waiting messages in the background.
   */
  postpone(actor: Actor, name: string, request: PostponeRequest): Promise<Postponement> {
    return this.#use(actor, 'deleteMessage', name, async (target) => {
      checkFields(PostponeRequest, request);
      mustBeRule(request);
      const rule = { ...(await postponeRuleOf(target, request)), by: actor.user };

      await target.sumCounts((port) =>
        port.request({ type: 'postpone', group: target.record.id, ...rule }),
      );
      this.#catalog.recordLoss('postponed', actor, target.record);
      return gatherPostponement(target);
    });
  }

  postponement(actor: Actor, name: string): Promise<Postponement> {
    return this.#use(actor, 'browse', name, (target) => gatherPostponement(target));
  }

  /** Ends the rule, and makes postponed messages ready. */
  retryPostponed(actor: Actor, name: string): Promise<RetryPostponedResult> {
    return this.#use(actor, 'deleteMessage', name, async (target) => {
      const { runtime } = this.#catalog;
      const request = { type: 'retryPostponed', group: target.record.id, by: actor.user } as const;
      const until = runtime.steadyNow + retryForMs;
      let retried = 0;
      let more = true;
      while (more && runtime.steadyNow < until) {
        const count = await target.sumCounts((port) => port.request(request));
        retried += count;
        more = count > 0;
      }
      this.#catalog.recordLoss('postponed_retried', actor, target.record);
      return { retried, more };
    });
  }

  /**
   * Runs a call that needs `action` and the permission to read. Its counts would reveal what the
   * messages contain.
   */
  #use<T>(
    actor: Actor,
    action: AccessAction,
    name: string,
    work: (target: RoutingTarget) => Promise<T>,
  ): Promise<T> {
    return this.#catalog.use(actor, action, this.#kind, name, (target) => {
      authorized(this.#catalog.state, actor, 'browse', target.record);
      return work(target);
    });
  }
}

const invalid = (detail: string) => new BrokerError('invalid_request', { detail });

function mustSelect(search: string): void {
  const detail =
    'An empty search would take all messages. Name what to look for, or use pause or purge.';
  if (search.trim() === '') {
    throw new BrokerError('invalid_search', { detail });
  }
  parseSearchInSteps(search, 0);
}

function mustBeRule({ search, or = [], rate }: PostponeRequest): void {
  const searches = [search, ...or];
  const detail = ruleSearchProblem(searches);
  if (detail !== undefined) {
    throw new BrokerError('invalid_search', { detail });
  }
  for (const one of searches) {
    mustSelect(one);
  }

  if (rate !== undefined && parseRate(rate) === undefined) {
    throw invalid(`rate must be ${rateRule}.`);
  }
}

async function deleteBatch(
  { user }: Actor,
  { record: { id: group } }: RoutingTarget,
  port: PartitionPort,
  { state, search, newestAt }: DeleteMatchesRequest,
  offsets: readonly number[],
): Promise<number> {
  const found = await port.query({ type: 'matchesAmong', group, state, search, offsets });
  // After a restore, an id may name a newer message.
  const newest = Date.parse(newestAt);
  const counted = found.filter(({ publishedAt }) => publishedAt <= newest);
  if (counted.length === 0) {
    return 0;
  }
  const messages = counted.map(({ offset, from, size }) => ({ offset, from, size }));
  return expectReply(
    'done',
    await port.request({ type: 'deleteMessages', group, state, messages, by: user }),
  ).count;
}

async function gatherPostponement(target: RoutingTarget): Promise<Postponement> {
  const parts = await target.askAll((port) =>
    port.query({ type: 'postponement', group: target.record.id }),
  );
  const sum = (of: (part: PostponementPart) => number | undefined) =>
    sumOf(parts, (part) => of(part) ?? 0);
  const counts = { postponed: sum((part) => part.postponed), ready: sum((part) => part.ready) };
  const rules = parts.flatMap(({ rule }) => rule ?? []);
  const newest = mergePartitionRules(rules);
  if (newest === undefined) {
    return counts;
  }
  const lastDueAt = Math.max(...rules.map((rule) => rule.lastDueAt));
  const rule = {
    ...shownRuleOf(newest),
    search: newest.search,
    ...(newest.or && { or: newest.or }),
    count: sum((part) => part.rule?.count),
    ...(lastDueAt > 0 &&
      !hasConditions(decodePostponeRule(newest)) && { lastDueAt: instant(lastDueAt) }),
    caughtUp: rules.every(({ hasCaughtUp }) => hasCaughtUp),
    leftExpiring: sum((part) => part.rule?.left.expiring),
    leftOverLimit: sum((part) => part.rule?.left.overLimit),
  };
  return { ...counts, postponedEarlier: sum((part) => part.postponedEarlier), rule };
}

/** The fields of a group's view that describe postponement. They leave out the search. */
export function postponementFieldsOf(
  parts: readonly GroupPart[],
): Pick<GroupView, 'postponed' | 'postponedEarlier' | 'runnable' | 'postponeRule'> {
  const postponed = sumOf(parts, (part) => part.postponed ?? 0);
  const postponedEarlier = sumOf(parts, (part) => part.postponedEarlier ?? 0);
  const runnable = sumOf(parts, (part) => (part.postponed ? (part.runnable ?? Number.NaN) : 0));
  const rule = mergePartitionRules(parts.flatMap(({ postponeRule }) => postponeRule ?? []));
  return {
    ...(postponed > 0 && { postponed }),
    ...(postponedEarlier > 0 && { postponedEarlier }),
    ...(postponed > 0 && runnable >= 0 && { runnable }),
    ...(rule && { postponeRule: shownRuleOf(rule) }),
  };
}

function shownRuleOf(rule: NonNullable<GroupPart['postponeRule']>) {
  const { by, since, until, whenIdle, maxLeased, rate } = rule;
  return {
    by,
    since: instant(since),
    until: instant(until),
    ...(whenIdle && { whenIdle }),
    ...(maxLeased && { maxLeased }),
    ...(rate !== '' && { rate }),
  };
}
