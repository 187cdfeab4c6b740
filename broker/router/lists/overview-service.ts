import { type AccessAction, type AccessRule, accessTable } from '../../../proto/access-table.ts';
import type { WhyQuery } from '../../../proto/http/group-diagnosis.ts';
import type { BrokerIncidentsQuery } from '../../../proto/http/incidents.ts';
import type { PartitionContentsQuery } from '../../../proto/http/partition-contents.ts';
import type { PermissionsQuery, Rights } from '../../../proto/http/users.ts';
import type { Reason } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { may } from '../../core/catalog/access/authorize.ts';
import { mayUseName } from '../../core/catalog/access/creation-rules.ts';
import { refusalOf } from '../../core/catalog/access/require-access.ts';
import { isAllowed, mayShare } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { incidentView } from '../../core/diagnosis/incidents/incident-view.ts';
import { isOpen } from '../../core/groups/incident-records.ts';
import type { CatalogService, ResourceKind } from '../catalog-service.ts';
import { createChartCall, type ReadEvents } from '../charts/gather-charts.ts';
import { explainGroup } from '../diagnosis/add-findings-to-verdict.ts';
import { refusalsOfGroup } from '../diagnosis/client-causes.ts';
import { mayCompare } from '../diagnosis/explain-failures.ts';
import {
  askForIncidentRecords,
  listBrokerIncidents,
  listIncidents,
} from '../diagnosis/list-incidents.ts';
import { invalidField } from '../input-checks.ts';
import type { MqttClientService } from '../mqtt/client-service.ts';
import { LeaderSurvey } from './leader-survey.ts';
import type { ListPage, ListRequest, OverviewCalls } from './list-types.ts';
import { partitionContents } from './partition-contents.ts';
import { listPage } from './resource-lister.ts';
import { askGroups, groupView, reasonsOf } from './resource-views.ts';
import type { ViewsByKind } from './view-types.ts';

export class OverviewService implements OverviewCalls {
  readonly #catalog: CatalogService;
  readonly #clients: Pick<MqttClientService, 'refusedAt'>;
  readonly history: OverviewCalls['history'];

  constructor(
    catalog: CatalogService,
    clients: Pick<MqttClientService, 'refusedAt'>,
    events: ReadEvents,
  ) {
    this.#catalog = catalog;
    this.#clients = clients;
    this.history = createChartCall(catalog, events);
  }

  why(
    actor: Actor,
    kind: GroupRecord['kind'],
    name: string,
    query: WhyQuery = {},
    signal?: AbortSignal,
  ): Promise<readonly Reason[]> {
    const catalog = this.#catalog;
    return catalog.retryIfOutdated(async (isCaughtUp) => {
      const survey = new LeaderSurvey(catalog, undefined, signal);
      const record = catalog.find(actor, 'see', kind, name);
      const [[byId], incidents, refused] = await Promise.all([
        askGroups(catalog.ports, [record], false, survey, { symptoms: true }),
        askForIncidentRecords(survey, record),
        this.#clients.refusedAt(actor, record),
      ]);
      const parts = byId.get(record.id) ?? [];
      // A queue that was deleted through another node looks pending.
      const { pending, duplicates } = groupView(catalog.ports, record, parts);
      if (pending && survey.missing.size === 0 && !isCaughtUp) {
        throw new BrokerError(`${kind}_not_found`);
      }

      const reasons = reasonsOf(survey, actor, record, parts);
      const mayRead = mayCompare(catalog.state, actor, record);
      const isReadable = reasons.every(({ facts }) => facts.problem !== 'store_hung');
      const [worst, ...others] =
        query.compare && isReadable && mayRead
          ? await explainGroup(survey, { record, parts, reasons }, incidents, query.recorded)
          : reasons;

      const [last] = incidents.filter((one) => !isOpen(one)).sort((a, b) => b.until - a.until);
      const refusals = refusalsOfGroup(catalog.state, actor, { record, reasons }, refused);
      const first = {
        ...worst!,
        ...(last && { lastIncident: incidentView(last, mayRead) }),
        ...(duplicates && { duplicates }),
        ...(refusals.length > 0 && { refusals }),
      };
      return [first, ...others];
    });
  }

  incidents(actor: Actor, kind: GroupRecord['kind'], name: string) {
    return listIncidents(this.#catalog, actor, kind, name);
  }

  brokerIncidents(actor: Actor, query: BrokerIncidentsQuery, signal?: AbortSignal) {
    return listBrokerIncidents(this.#catalog, actor, query, signal);
  }

  list<K extends ResourceKind>(
    actor: Actor,
    kind: K,
    query: ListRequest,
  ): Promise<ListPage<ViewsByKind[K]>> {
    return listPage(this.#catalog, actor, kind, query, true);
  }

  async partitionContents(actor: Actor, query: PartitionContentsQuery) {
    return partitionContents(this.#catalog, actor, query);
  }

  async rights(actor: Actor, { kind, name }: PermissionsQuery): Promise<Rights> {
    const catalog = this.#catalog;
    catalog.mustServe();
    if (kind !== undefined && name === undefined) {
      throw invalidField('/query/name', 'is required with kind');
    }
    // An outdated catalog could deny a permission that was just granted.
    await catalog.catchUp();
    const record = kind && catalog.records(kind).get(name!);
    if (kind && !record) {
      throw new BrokerError(`${kind}_not_found`);
    }
    const actions = (Object.keys(accessTable) as AccessAction[]).filter((action) => {
      const { who, right }: AccessRule = accessTable[action];
      if (right === undefined && who !== 'owner') {
        return may(actor, action);
      }
      if (action === 'share' && name) {
        return may(actor, 'manageGrants') || mayShare(catalog.state, actor, name);
      }
      if (action === 'create' && name && !mayUseName(catalog.state, actor, name)) {
        return false;
      }
      if (action === 'create' && name && !record) {
        return may(actor, action, { name, owner: actor.user, options: { private: false } });
      }
      return record !== undefined && isAllowed(catalog.state, actor, action, record);
    });
    const owner = actions.includes('see') && record?.owner;
    const token = actor.token && { token: actor.token.name };
    const whyNotConsume = record && refusalOf(catalog.state, actor, 'receive', record);
    return {
      actions,
      ...(owner && { owner }),
      ...(whyNotConsume && { whyNotConsume }),
      ...token,
      ...(catalog.state.settings.closed && { closed: true }),
    };
  }
}
