import {
  type ClientFinding,
  type ClientSymptom,
  findClientCauses,
  interleaveByUser,
  refusalsMin,
  symptomsMax,
} from '../../../proto/shared/diagnosis/client-causes.ts';
import { trafficSecondsMax } from '../../../proto/shared/text/search/list-sort-and-filter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may, requireAllowed } from '../../core/catalog/access/authorize.ts';
import { isAllowed } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord } from '../../core/catalog/catalog-record.ts';
import { NamedRecords } from '../../core/catalog/record-collections.ts';
import { RateMeter } from '../../core/dispatch/rate-meter.ts';
import {
  clientName,
  type MqttSessionRecord,
  splitName,
} from '../../core/mqtt/mqtt-session-record.ts';
import type { ClientsQuery } from '../../runtime/membership/peer-network-types.ts';
import type { TrafficSpan } from '../../runtime/queries/partition-query-types.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import { subjectOfClients } from '../diagnosis/client-causes.ts';
import type { RefusedProgramTracker } from '../diagnosis/refused-program-tracker.ts';
import { mayCountReceivers } from '../lists/hidden-resource-counts.ts';
import type { StatsView } from '../lists/list-types.ts';
import { pageByName, wordSearch } from '../lists/page-by-name.ts';
import type { ClientSessionRegistry } from './client-session-registry.ts';
import type {
  ClientCalls,
  ClientPage,
  ClientView,
  ConnectionFacts,
  HiddenClients,
  ListClients,
  LocalConnections,
} from './client-types.ts';
import { type DropReport, dropReportsMax } from './device-problem-tracker.ts';
import { dropsOfShares, explainClient, explainFilters, getsMessages } from './explain-client.ts';

/**
 * Counts the messages that a node sends to the MQTT clients of one user. A burst reads the clock
 * only once.
 */
class DeliveryMeter extends RateMeter {
  #pending = 0;
  readonly #flush: () => void;
  /** The counts of the latest seconds that had deliveries, oldest first. */
  readonly #seconds = new Map<number, number>();

  constructor(runtime: { readonly now: number }) {
    super();
    this.#flush = () => {
      this.add(this.#pending, runtime.now);
      const second = Math.floor(runtime.now / 1000);
      this.#seconds.set(second, (this.#seconds.get(second) ?? 0) + this.#pending);
      if (this.#seconds.size > trafficSecondsMax + 1) {
        this.#seconds.delete(this.#seconds.keys().next().value!);
      }
      this.#pending = 0;
    };
  }

  /** The deliveries in each second of [from, until), in seconds since 1970. */
  countsIn(from: number, until: number): number[] {
    return Array.from({ length: until - from }, (_, at) => this.#seconds.get(from + at) ?? 0);
  }

  count(): void {
    if (this.#pending++ === 0) {
      queueMicrotask(this.#flush);
    }
  }
}

/** The time for a node's response to each question. A node that takes longer counts as down. */
const timeoutMs = {
  names: 3_000,
  facts: 3_000,
  disconnect: 3_000,
  symptoms: 2_000,
  deliveries: 500,
  refusals: 500,
};
/** The session expiry interval that means "never". */
const neverMs = 0xffff_ffff * 1000;

/**
 * The deliveries of a node to one user's MQTT clients: their rate, and their number in each second.
 */
export interface DeliveryStats {
  readonly perSecond: number;
  readonly counts: number[];
  /** Set in an extra item without deliveries. */
  readonly dropped?: DropReport;
}

/**
 * Lists and manages MQTT clients. Sessions come from the catalog, and connections from the nodes
 * that hold them.
 */
export class MqttClientService implements ClientCalls {
  readonly #catalog: CatalogService;
  readonly #sessions: ClientSessionRegistry;
  readonly #programs: RefusedProgramTracker;
  readonly #meters = new Map<string, DeliveryMeter>();
  /** This node's own MQTT connections. Undefined if it has no MQTT listener. */
  local: LocalConnections | undefined;

  constructor(
    catalog: CatalogService,
    sessions: ClientSessionRegistry,
    programs: RefusedProgramTracker,
  ) {
    this.#catalog = catalog;
    this.#sessions = sessions;
    this.#programs = programs;
  }

  async list(actor: Actor, given: ListClients): Promise<ClientPage> {
    const {
      owner = actor.admin ? undefined : actor.user,
      client,
      connected,
      search,
      receives,
      ...paging
    } = this.#catalog.resolveOwner(given);
    this.#mustManage(actor, owner);
    const [{ responses, downNodes }, hidden] = await Promise.all([
      this.#askNodes<string>({ what: 'names', user: owner, receives }),
      paging.part && this.countHidden(actor, { connected, receives }),
    ]);
    const online = new Set([...responses.values()].flat());
    const stored = this.#catalog.state.clients
      .sorted()
      .filter((one) => this.#isWanted(one, owner, receives));
    const names = new NamedRecords<{ name: string }>();
    for (const name of [...stored.map((record) => record.name), ...online]) {
      if (online.has(name) !== (connected ?? online.has(name))) {
        continue;
      }
      if (client === undefined || splitName(name)[1] === client) {
        names.set({ name });
      }
    }
    // The search takes plain words, because a client id may contain any character.
    const matches = wordSearch(search);
    const page = pageByName(names, paging, ({ name }) => matches(name));
    const { views } = await this.#viewsOf(
      page.items.map(({ name }) => name),
      [...responses.keys()],
    );
    return {
      ...page,
      items: views.filter((view) => this.#isWanted(view, owner, receives)),
      downNodes,
      hidden,
    };
  }

  async countHidden(
    actor: Actor,
    { connected, receives }: HiddenClients,
  ): Promise<number | undefined> {
    if (may(actor, 'manageClients')) {
      return 0;
    }
    if (receives !== undefined && !mayCountReceivers(this.#catalog, actor, receives)) {
      return undefined;
    }

    const { responses } = await this.#askNodes<string>({
      what: 'names',
      user: undefined,
      receives,
    });
    const online = new Set([...responses.values()].flat());
    const stored = this.#catalog.state.clients.sorted().filter(({ user, client, filters }) => {
      // Without a connection, only a filter with routes collects messages.
      const collecting = filters.filter(({ routes }) => routes.length > 0);
      return this.#isWanted({ user, client, filters: collecting }, user, receives);
    });
    const names = new Set([...online, ...stored.map(({ name }) => name)]);

    const shownUser = may(actor, 'manageOwnClients') ? actor.user : undefined;
    const hasState = (name: string) => connected === undefined || online.has(name) === connected;
    return [...names].filter((name) => splitName(name)[0] !== shownUser && hasState(name)).length;
  }

  async get(actor: Actor, user: string, client: string): Promise<ClientView> {
    const name = this.#nameOf(actor, user, client);
    const [{ views, downNodes }, findings] = await Promise.all([
      this.#viewsOf([name]),
      this.#findCauses(...splitName(name)),
    ]);
    const [view] = views;
    if (view === undefined) {
      throw notFound(downNodes);
    }
    const shared = await dropsOfShares(this.#catalog, view);
    const causes = findings.map((found) => {
      const { details, advice } = subjectOfClients(this.#catalog.state, actor, found);
      return `${details[0]} ${advice}`;
    });
    const why = [
      ...view.why,
      ...causes,
      ...shared.reasons,
      ...(await explainFilters(this.#catalog, view)),
    ];
    return { ...view, dropped: view.dropped + shared.dropped, why };
  }

  async disconnect(actor: Actor, user: string, client: string): Promise<boolean> {
    const name = this.#nameOf(actor, user, client);
    const { responses, downNodes } = await this.#askNodes({ what: 'disconnect', names: [name] });
    if ([...responses.values()].flat().length > 0) {
      return true;
    }
    const record = this.#catalog.state.clients.get(name);
    if (record === undefined) {
      throw notFound(downNodes);
    }
    if (!record.isConnected || !downNodes.includes(record.node)) {
      return false;
    }
    throw new BrokerError('outcome_unknown', {
      detail: `The client's node ${record.node} is down.`,
    });
  }

  async remove(actor: Actor, user: string, client: string): Promise<void> {
    const name = this.#nameOf(actor, user, client);
    await this.#catalog.catchUp();
    const record = this.#catalog.state.clients.get(name);
    await (record === undefined
      ? this.disconnect(actor, user, client)
      : this.#sessions.remove(record));
  }

  /**
   * Finds the causes that lie in the clients that the actor may see, on all nodes. A token for all
   * names gets those of its user, so that monitoring can report them.
   */
  async causes({ scope, user, admin }: Actor): Promise<ClientFinding[]> {
    if (scope !== undefined && scope.pattern !== '*') {
      return [];
    }
    return this.#findCauses(may({ user, admin }, 'manageClients') ? undefined : user);
  }

  /**
   * Asks all nodes for the refused programs that may concern a group: the actor's own, and for its
   * owner or an admin those of all users. `refusalsOfGroup` removes what an owner may not see.
   */
  async refusedAt(actor: Actor, record: GroupRecord): Promise<ClientSymptom[]> {
    if (!may(actor, 'manageOwnClients')) {
      return [];
    }

    const { kind, name } = record;
    const user = isAllowed(this.#catalog.state, actor, 'share', record) ? undefined : actor.user;
    const question: ClientsQuery = { what: 'refusals', user, target: { kind, name }, names: [] };
    const { responses } = await this.#askNodes<ClientSymptom>(question);

    // An earlier group of this name may have had another owner.
    const groupAgeMs = this.#catalog.runtime.now - record.createdAt;
    const isCurrent = (one: ClientSymptom) => !one.program!.target || one.ageMs <= groupAgeMs;
    return [...responses.values()].flat().filter(isCurrent);
  }

  /** Lists the symptoms in this node's memory: of all clients, of one user's, or of one client. */
  symptoms(user?: string, client?: string): ClientSymptom[] {
    const records = [...this.#sessions.devices.all, ...this.#programs.all];
    const recent = records.map((symptoms) => symptoms.list(user));
    const isWanted = (one: ClientSymptom) =>
      one.user === (user ?? one.user) && one.client === (client ?? one.client);

    return [...recent, this.local?.notAcking() ?? []].flatMap((ofCause) =>
      worstOf(ofCause.filter(isWanted)),
    );
  }

  /**
   * Lists the names of the connected clients of one user or of all, for each node that responds.
   */
  async connectedByNode(user: string | undefined): Promise<string[][]> {
    return [...(await this.#askNodes<string>({ what: 'names', user })).responses.values()];
  }

  /** The meter of this node's deliveries to the clients of a user. */
  meterOf(user: string): DeliveryMeter {
    return this.#meters.getOrInsertComputed(user, () => new DeliveryMeter(this.#catalog.runtime));
  }

  /**
   * Adds the deliveries and the dropped publishes of the MQTT clients that the actor may see to the
   * totals.
   */
  async withDeliveries(actor: Actor, stats: StatsView): Promise<StatsView> {
    if (!may(actor, 'manageOwnClients')) {
      return stats;
    }
    const { traffic } = stats.node;
    const until = traffic ? Date.parse(traffic.until) / 1000 : 0;
    const span: TrafficSpan = { from: until - (traffic?.out.length ?? 0), until };
    const user = may(actor, 'manageClients') ? undefined : actor.user;
    const { responses } = await this.#askNodes<DeliveryStats>({
      what: 'deliveries',
      user,
      names: [],
      span,
    });
    let { outPerSecond } = stats.node;
    const items = [...responses.values()].flat();
    for (const { perSecond, counts } of items) {
      outPerSecond += perSecond;
      for (const [at, count] of counts.entries()) {
        if (traffic && traffic.out[at] !== null) {
          traffic.out[at]! += count;
        }
      }
    }
    const droppedPublishes = items.flatMap(({ dropped }) => dropped ?? []).slice(0, dropReportsMax);
    return {
      ...stats,
      node: {
        ...stats.node,
        outPerSecond,
        ...(droppedPublishes.length > 0 && { droppedPublishes }),
      },
    };
  }

  /**
   * Lists, describes or closes this node's MQTT connections for a cluster-wide call. The caller
   * checks the permissions.
   */
  respond(
    question: ClientsQuery,
  ): readonly (string | ConnectionFacts | DeliveryStats | ClientSymptom)[] {
    if (question.what === 'symptoms') {
      return this.symptoms(question.user, question.client);
    }
    if (question.what === 'refusals') {
      return worstOf(this.#programs.about(question.target, question.user));
    }

    const { local } = this;
    if (local === undefined) {
      return [];
    }
    if (question.what === 'deliveries') {
      const { user, span } = question;
      const { now } = this.#catalog.runtime;
      const busy = [...this.#meters].filter(
        ([name, { lastAt }]) => name === (user ?? name) && now - lastAt < 300_000,
      );
      return [
        ...busy.map(([, meter]) => ({
          perSecond: meter.rate(now),
          counts: meter.countsIn(span.from, span.until),
        })),
        ...this.#sessions.devices
          .dropReports(user)
          .map((dropped) => ({ perSecond: 0, counts: [], dropped })),
      ];
    }
    if (question.what === 'names') {
      const own = [...local.list()].filter((one) =>
        this.#isWanted(one, question.user, question.receives),
      );
      return own.map(({ user, client }) => clientName(user, client));
    }
    if (question.what === 'disconnect') {
      return question.names.filter((name) => local.disconnect(...splitName(name)));
    }
    return question.names.flatMap((name) => local.get(...splitName(name)) ?? []);
  }

  async #findCauses(user: string | undefined, client?: string): Promise<ClientFinding[]> {
    const question: ClientsQuery = { what: 'symptoms', user, client, names: [] };
    const { responses } = await this.#askNodes<ClientSymptom>(question);
    return findClientCauses([...responses.values()].flat());
  }

  #isWanted(
    one: Pick<ClientView, 'user' | 'client' | 'filters'>,
    user = one.user,
    receives?: string,
  ): boolean {
    return (
      one.user === user && (receives === undefined || getsMessages(this.#catalog, one, receives))
    );
  }

  /**
   * Throws unless the actor may manage the clients of this user, or with `undefined` of all users.
   */
  #mustManage(actor: Actor, user: string | undefined): void {
    this.#catalog.mustServe();
    requireAllowed(actor, user === actor.user ? 'manageOwnClients' : 'manageClients');
  }

  #nameOf(actor: Actor, typedUser: string, client: string): string {
    const user = this.#catalog.state.users.find(typedUser)?.name ?? typedUser;
    this.#mustManage(actor, user);
    return clientName(user, client);
  }

  async #askNodes<T>(question: ClientsQuery, nodes?: readonly string[]) {
    const { name, membership, after } = this.#catalog.runtime;
    const all = nodes ?? [
      ...new Set([name, ...(membership.isAlone ? [] : membership.nodes.keys())]),
    ];
    const asking = all.map((node) => {
      const call = membership.calls.ask(node, { type: 'clients', question }).catch(() => undefined);
      return withinTime<unknown>(after, timeoutMs[question.what], call) as Promise<T[] | undefined>;
    });
    const results = await Promise.all(asking);
    const responses = new Map(
      results.flatMap((result, index) => (result ? [[all[index]!, result]] : [])),
    );
    return { responses, downNodes: all.filter((node) => !responses.has(node)) };
  }

  /**
   * Fetches the state of the named MQTT clients from the nodes and their stored sessions. Skips
   * unknown clients.
   */
  async #viewsOf(names: readonly string[], nodes?: readonly string[]) {
    const { state } = this.#catalog;
    const { responses, downNodes } = await this.#askNodes<ConnectionFacts>(
      { what: 'facts', names },
      nodes,
    );
    const all = [...responses].flatMap(([node, own]) =>
      own.map((facts) => ({ ...facts, node, connected: true })),
    );
    // During a takeover two nodes have the client. The later connection counts.
    all.sort((a, b) => a.connectedAt - b.connectedAt);
    const connections = new Map(all.map((facts) => [clientName(facts.user, facts.client), facts]));
    const records = names.flatMap((name) => state.clients.get(name) ?? []);
    const counts = await this.#sessions.counts(records).catch(() => []);
    const sessions = new Map(
      records.map((record, index) => [record.name, { record, stored: counts[index] }]),
    );
    const views = names.flatMap((name): ClientView[] => {
      const { record, stored } = sessions.get(name) ?? {};
      const facts = connections.get(name) ?? (record && factsOf(record));
      if (facts === undefined) {
        return [];
      }
      // The session's messages that the connection has not sent yet are waiting too.
      const unsent = Math.max(0, (stored?.waiting ?? 0) + (stored?.inFlight ?? 0) - facts.inFlight);
      const view = {
        ...facts,
        name,
        waiting: facts.waiting + unsent,
        dropped: facts.dropped + (stored?.dropped ?? 0),
      };
      const isNodeDown = record?.isConnected === true && !responses.has(view.node);
      const isUncounted = record !== undefined && !stored;
      const hasLiveFilter =
        record?.filters.some(({ qos, routes }) => qos === 0 && routes.length === 0) ?? false;
      return [{ ...view, why: explainClient(view, { isNodeDown, isUncounted, hasLiveFilter }) }];
    });
    return { views, downNodes };
  }
}

/** Chooses the symptoms that fit into a report. The users take turns with their repeated ones. */
function worstOf(symptoms: readonly ClientSymptom[]): ClientSymptom[] {
  const worstFirst = symptoms.toSorted((a, b) => b.count - a.count);
  const repeated = worstFirst.filter(({ count }) => count >= refusalsMin);
  const rare = worstFirst.slice(repeated.length);
  return [...interleaveByUser(repeated), ...rare].slice(0, symptomsMax);
}

/** Describes a client without a connection by its stored session. */
function factsOf(record: MqttSessionRecord): Omit<ClientView, 'name' | 'why'> {
  const { client, user, node, from, isConnected, changedAt, expiryMs } = record;
  return {
    client,
    user,
    node,
    from,
    connected: false,
    persistent: expiryMs > 0,
    will: record.will?.name,
    inFlight: 0,
    waiting: 0,
    dropped: 0,
    problems: [],
    filters: record.filters.map(({ filter, qos }) => ({ filter, qos })),
    ...(!isConnected && { disconnectedAt: changedAt }),
    ...(!isConnected && expiryMs < neverMs && { expiresAt: changedAt + expiryMs }),
  };
}

function notFound(downNodes: readonly string[]): BrokerError {
  const detail = `It may be connected to a node that is down: ${downNodes.join(', ')}.`;
  return new BrokerError('client_not_found', downNodes.length > 0 ? { detail } : {});
}
