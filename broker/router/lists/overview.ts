import { type AccessRule, type Action, accessTable } from '../../../proto/access-table.ts';
import { withoutComparison } from '../../../proto/diagnosis/missing-comparison.ts';
import { type Reason, recounted } from '../../../proto/diagnosis/verdict.ts';
import type { Rights, RightsQuery } from '../../../proto/http/users.ts';
import type { WhyQuery } from '../../../proto/http/why.ts';
import { incidentsFeatureLevel } from '../../../proto/log/feature-level.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { mayTakeName } from '../../core/catalog/creation.ts';
import type { Actor } from '../../core/catalog/may.ts';
import { may } from '../../core/catalog/may.ts';
import { isAllowed, mayShare } from '../../core/catalog/resource-access.ts';
import { chartCall, type ReadEvents } from '../charts/gather-charts.ts';
import { explainFailures, mayCompare } from '../diagnosis/explain-failures.ts';
import { explainWaits } from '../diagnosis/explain-waits.ts';
import type { Directory, Kind } from '../directory.ts';
import { invalidField } from '../input-checks.ts';
import { LeaderSurvey } from './leader-survey.ts';
import type { ListPage, ListRequest, OverviewCalls } from './list-types.ts';
import { listPage } from './listing.ts';
import type { ViewsByKind } from './view-types.ts';
import { diagnosedViews } from './views.ts';

export class Overview implements OverviewCalls {
  readonly #directory: Directory;
  readonly history: OverviewCalls['history'];

  constructor(directory: Directory, events: ReadEvents) {
    this.#directory = directory;
    this.history = chartCall(directory, events);
  }

  why(
    actor: Actor,
    kind: GroupRecord['kind'],
    name: string,
    query: WhyQuery = {},
    signal?: AbortSignal,
  ): Promise<readonly Reason[]> {
    const directory = this.#directory;
    return directory.retryIfOutdated(async (isCaughtUp) => {
      const survey = new LeaderSurvey(directory, undefined, signal);
      const record = directory.find(actor, 'see', kind, name);
      const [view] = await diagnosedViews(survey, actor, [record]);
      // A queue that was deleted through another node looks pending.
      if (view!.pending && survey.missing.size === 0 && !isCaughtUp) {
        throw new BrokerError(`${kind}_not_found`);
      }
      const isReadable = view!.why.every(({ facts }) => facts.problem !== 'store_hung');
      const isCompared =
        query.compare && isReadable && mayCompare(directory.catalog, actor, record);
      if (!isCompared) {
        return view!.why;
      }
      survey.waitForSlowLeaders();
      const figures = { ...view!, now: directory.runtime.now, ageMs: undefined };
      const compared = await explainFailures(survey, record, view!.why);
      const counted = compared.map((reason) => recounted(reason, figures));
      const explained = await explainWaits(survey, record, counted);
      return survey.missing.size === 0
        ? explained
        : explained.map((reason) => withoutComparison(reason, 'incomplete'));
    });
  }

  incidents(actor: Actor, kind: GroupRecord['kind'], name: string) {
    return this.#directory.use(actor, 'see', kind, name, async () => {
      await this.#directory.runtime.featureLevel.ensure(incidentsFeatureLevel);
      return [];
    });
  }

  async brokerIncidents() {
    await this.#directory.runtime.featureLevel.ensure(incidentsFeatureLevel);
    return { incidents: [], total: 0, missingPartitions: 0 };
  }

  list<K extends Kind>(
    actor: Actor,
    kind: K,
    query: ListRequest,
  ): Promise<ListPage<ViewsByKind[K]>> {
    return listPage(this.#directory, actor, kind, query, true);
  }

  async rights(actor: Actor, { kind, name }: RightsQuery): Promise<Rights> {
    const directory = this.#directory;
    directory.mustServe();
    if (kind !== undefined && name === undefined) {
      throw invalidField('/query/name', 'is required with kind');
    }
    // An outdated catalog could deny a right that was just granted.
    await directory.catchUp();
    const record = kind && directory.records(kind).get(name!);
    if (kind && !record) {
      throw new BrokerError(`${kind}_not_found`);
    }
    const actions = (Object.keys(accessTable) as Action[]).filter((action) => {
      const { who, right }: AccessRule = accessTable[action];
      if (right === undefined && who !== 'owner') {
        return may(actor, action);
      }
      if (action === 'share' && name) {
        return may(actor, 'manageGrants') || mayShare(directory.catalog, actor, name);
      }
      if (action === 'create' && name && !mayTakeName(directory.catalog, actor, name)) {
        return false;
      }
      if (action === 'create' && name && !record) {
        return may(actor, action, { name, owner: actor.user, options: { private: false } });
      }
      return record !== undefined && isAllowed(directory.catalog, actor, action, record);
    });
    const owner = actions.includes('see') && record?.owner;
    const token = actor.token && { token: actor.token.name };
    return {
      actions,
      ...(owner && { owner }),
      ...token,
      ...(directory.catalog.settings.closed && { closed: true }),
    };
  }
}
