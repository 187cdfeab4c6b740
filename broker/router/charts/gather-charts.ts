import type { History } from '../../../proto/http/chart-history.ts';
import { type ChartMeasure, chartSpans } from '../../../proto/shared/diagnosis/chart-spans.ts';
import { mergeErrors } from '../../../proto/shared/diagnosis/error-pattern.ts';
import { errorPhrase } from '../../../proto/shared/diagnosis/format-text.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isAllowed, isVisibleTo } from '../../core/catalog/access/resource-access.ts';
import {
  type ChartPart,
  chartPart,
  chartsOf,
  markersMax,
} from '../../runtime/charts/read-charts.ts';
import { causesMax, keptSeconds, sameMarkerMs } from '../../runtime/charts/time-series.ts';
import { timesByStep } from '../../runtime/charts/wait-and-run-times.ts';
import { chartQuery } from '../../runtime/queries/piggybacked-queries.ts';
import type { CatalogService, RecordOf, ResourceKind } from '../catalog-service.ts';
import type { EventsView } from '../events/gather-events.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import type { OverviewCalls } from '../lists/list-types.ts';
import { hiddenFrom } from '../lists/read-statistics.ts';

export type ReadEvents = (actor: Actor, cursor: string | undefined) => Promise<EventsView>;
type Marker = Omit<History['marks'][number], 'at'> & { readonly at: number };

const nodeMarkers: Record<string, string> = {
  node_down: 'down',
  node_unregistered: 'down',
  node_left: 'stopped',
  node_back: 'up',
  node_joined: 'up',
};
const instant = (ms: number): string => new Date(ms).toISOString();

/**
 * Creates the router's call for chart data. It remembers the events of nodes, so that a poll
 * fetches only new ones.
 */
export function createChartCall(
  catalog: CatalogService,
  readEvents: ReadEvents,
): OverviewCalls['history'] {
  const ofNodes = new Map<string, Marker>();
  let cursor: string | undefined;
  const markersOfNodes = async (actor: Actor): Promise<Marker[]> => {
    if (!may(actor, 'manageNodes') || catalog.runtime.membership.isAlone) {
      return [];
    }
    const page = await readEvents(actor, cursor);
    cursor = page.cursor;
    for (const { id, at, code, facts } of page.events) {
      if (nodeMarkers[code] && !ofNodes.has(id)) {
        ofNodes.set(id, { at, what: nodeMarkers[code], kind: 'node', name: `${facts.peer}` });
      }
    }
    for (const id of [...ofNodes.keys()].slice(0, -markersMax)) {
      ofNodes.delete(id);
    }
    return [...ofNodes.values()];
  };
  return (actor, { span = '2m' }, of) =>
    catalog.retryIfOutdated(async () => {
      catalog.mustServe();
      const record = of && catalog.find(actor, 'see', of.kind, of.name);
      if (record && !seesAll(actor, record)) {
        throw new BrokerError('forbidden', {
          detail:
            'The chart of a topic counts all its addresses, so it needs a permission on the whole topic.',
        });
      }
      const { steps, stepSeconds } = chartSpans[span];
      const until = Math.floor(catalog.runtime.now / 1000);
      const from = (Math.ceil(until / stepSeconds) - steps) * stepSeconds;
      const [{ parts, missingPartitions }, nodes] = await Promise.all([
        askPartitions(catalog, actor, record, { from, until, stepSeconds }),
        markersOfNodes(actor),
      ]);
      const sum = (measure: ChartMeasure) =>
        Array.from({ length: steps }, (_, step) => {
          const counts = parts.map((part) => part?.[measure][step] ?? null);
          return counts.includes(null) ? null : counts.reduce((total, count) => total! + count!, 0);
        });
      const known = parts.filter((part) => part !== undefined);
      const series = known.flatMap(({ readings }) => (readings ? [readings] : []));
      const mayRead = record !== undefined && isAllowed(catalog.state, actor, 'browse', record);
      return {
        from: instant(from * 1000),
        until: instant(until * 1000),
        stepSeconds,
        missingPartitions,
        backlog: sum('backlog'),
        in: sum('in'),
        done: sum('done'),
        failed: sum('failed'),
        ...timesByStep(series, from, steps, stepSeconds),
        marks: mergeMarkers(
          catalog,
          known,
          nodes.filter(({ at }) => at >= from * 1000),
        ),
        errors: mayRead ? mergeCauses(known, (until - keptSeconds) * 1000) : [],
      };
    });
}

/** Whether the caller's permission covers a whole topic, and not only some of its addresses. */
const seesAll = (actor: Actor, record: RecordOf<ResourceKind>): boolean =>
  record.kind !== 'topic' ||
  (['send', 'watch', 'alter'] as const).some((action) => may(actor, action, record));

/**
 * Asks the leaders for their parts. This node's own replica stands in for a leader that does not
 * respond.
 */
async function askPartitions(
  catalog: CatalogService,
  actor: Actor,
  record: RecordOf<ResourceKind> | undefined,
  period: Record<'from' | 'until' | 'stepSeconds', number>,
) {
  const { ports, runtime, state } = catalog;
  const survey = new LeaderSurvey(catalog);
  const isShown = isVisibleTo(state, actor);
  const { hidden } = record
    ? {}
    : hiddenFrom(catalog, actor, (one) => isShown(one) && seesAll(actor, one));
  const asked = (record ? ports.ofRecord(record) : ports.all).map(async (port) => {
    const request = { ...period, id: record?.id, hidden: hidden?.get(port) };
    const response = await survey.ask(port, chartQuery(request));
    const state = runtime.runner(port.partition)?.log.state;
    if (response !== undefined || state === undefined) {
      return response?.history;
    }
    // Without a leader, nothing is known after the newest entry on this node.
    const newest = Math.max(
      ...runtime.queueRunners.map(({ log }) => chartsOf(log.state)?.total.second ?? 0),
    );
    return chartPart(state, request, newest * 1000);
  });
  return { parts: await Promise.all(asked), missingPartitions: survey.missing.size };
}

function mergeMarkers(
  { state }: CatalogService,
  parts: readonly ChartPart[],
  ofNodes: readonly Marker[],
): History['marks'] {
  const ofThings = parts.flatMap(({ marks }) =>
    marks.flatMap(({ id, at, what }) => {
      const record = state.groupById(id) ?? state.topicById(id);
      return record ? [{ at, what, kind: record.kind, name: record.name }] : [];
    }),
  );
  const all = [...ofThings, ...ofNodes].sort((a, b) => a.at - b.at);
  const alike = Map.groupBy(all, ({ what, kind, name }) => `${what} ${kind} ${name}`);
  const isRepeat = (marker: Marker, index: number, same: Marker[]) =>
    index > 0 && marker.at - same[index - 1]!.at < sameMarkerMs;
  const repeats = new Set([...alike.values()].flatMap((same) => same.filter(isRepeat)));
  return all
    .flatMap((marker) => (repeats.has(marker) ? [] : [{ ...marker, at: instant(marker.at) }]))
    .slice(-markersMax);
}

function mergeCauses(parts: readonly ChartPart[], since: number): History['errors'] {
  const causes = parts.flatMap((part) => part.causes).filter(({ lastAt }) => lastAt >= since);
  const errors = Array.from(Map.groupBy(causes, ({ key }) => key).values(), (same) => ({
    error: errorPhrase(same.map(({ error }) => error).reduce(mergeErrors)),
    count: sumOf(same, ({ count }) => count),
    firstAt: instant(Math.min(...same.map(({ firstAt }) => firstAt))),
    lastAt: instant(Math.max(...same.map(({ lastAt }) => lastAt))),
  }));
  return errors.sort((a, b) => b.count - a.count).slice(0, causesMax);
}
