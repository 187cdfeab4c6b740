import type { BrokerIncidentsQuery } from '../../../proto/http/incidents.ts';
import { limits } from '../../../proto/limits.ts';
import type {
  BrokerIncident,
  BrokerIncidents,
  Incident,
} from '../../../proto/shared/diagnosis/incidents/incident-types.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { isAllowed, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import {
  isExpired,
  mustBeErased,
  type RetentionContext,
} from '../../core/diagnosis/incidents/incident-storage-rules.ts';
import { incidentView } from '../../core/diagnosis/incidents/incident-view.ts';
import {
  isListed,
  type StoredIncident,
  withoutFindings,
} from '../../core/groups/incident-records.ts';
import type { CatalogService } from '../catalog-service.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';

export const retentionOf = ({ runtime }: CatalogService): RetentionContext => ({
  now: runtime.earliest,
  historyMs: runtime.historyLimits.ms,
});

/**
 * The records that a response may use, the newest first. The leader drops and erases the others a
 * little later, when it can write.
 */
export function retainedIncidents(
  catalog: CatalogService,
  stored: readonly StoredIncident[],
): StoredIncident[] {
  const keeping = retentionOf(catalog);
  const isShown = (incident: StoredIncident, index: number) =>
    incident.until === 0 || (index < limits.incidentsKept && !isExpired(incident, keeping));
  return stored
    .filter(isListed)
    .toReversed()
    .filter(isShown)
    .map((incident) => (mustBeErased(incident, keeping) ? withoutFindings(incident) : incident));
}

/** The records of a group. Empty if their leader does not respond. */
export async function askForIncidentRecords(
  survey: LeaderSurvey,
  record: GroupRecord,
): Promise<StoredIncident[]> {
  const { catalog } = survey;
  const [first] = catalog.ports.ofRecord(record);
  if (first === undefined) {
    return [];
  }
  const [part] = (await survey.ask(first, { type: 'incidents', group: record.id })) ?? [];
  return retainedIncidents(catalog, part?.incidents ?? []);
}

/** Lists the incidents of one group. Rejects if their leader does not respond. */
export function listIncidents(
  catalog: CatalogService,
  actor: Actor,
  kind: GroupRecord['kind'],
  name: string,
): Promise<Incident[]> {
  return catalog.use(actor, 'see', kind, name, async ({ record, ports: [first] }) => {
    const [part] = (await first?.query({ type: 'incidents', group: record.id })) ?? [];

    const mayRead = isAllowed(catalog.state, actor, 'browse', record);
    return retainedIncidents(catalog, part?.incidents ?? []).map((one) =>
      incidentView(one, mayRead),
    );
  });
}

/** Lists the incidents of all groups that the actor may see, also while nodes are down. */
export async function listBrokerIncidents(
  catalog: CatalogService,
  actor: Actor,
  { limit = limits.incidentsListed }: BrokerIncidentsQuery,
  signal?: AbortSignal,
): Promise<BrokerIncidents> {
  catalog.mustServe();
  const survey = new LeaderSurvey(catalog, undefined, signal);
  const asked = catalog.ports.all.map((port) => survey.ask(port, { type: 'incidents' }));
  const parts = (await Promise.all(asked)).flatMap((response) => response ?? []);

  const { state } = catalog;
  const isShown = isVisibleTo(state, actor);
  const all = parts.flatMap(({ id, incidents }) => {
    const record = state.groupById(id);
    return record && isShown(record)
      ? retainedIncidents(catalog, incidents).map((incident) => ({ record, incident }))
      : [];
  });
  all.sort((a, b) => b.incident.since - a.incident.since || a.record.id - b.record.id);

  const incidents = all.slice(0, limit).map(
    ({ record, incident }): BrokerIncident => ({
      group: { kind: record.kind, name: record.name },
      ...incidentView(incident, isAllowed(state, actor, 'browse', record)),
    }),
  );
  return { incidents, total: all.length, missingPartitions: survey.missing.size };
}
