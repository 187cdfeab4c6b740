import { distrustReasons, identityText } from '../../../proto/http/broker-identity-header.ts';
import { limits } from '../../../proto/limits.ts';
import { withoutSecrets } from '../../../proto/shared/text/redact-secrets.ts';
import { ChasquiError } from '../chasqui-error.ts';
import type { OpenPool } from '../connections/connection-pool-types.ts';
import { KnownBroker } from './broker-identity.ts';
import { bestNode, usableNodes } from './choose-node.ts';
import { isSafeLearnedAddress, type NodeAddress, parseNodeAddress } from './node-address.ts';
import { type Outage, OutageReporter } from './outage-reporter.ts';
import { type NodeDependencies, RemoteNode } from './remote-node.ts';

/** A cluster member as reported by a node. */
interface ReportedNode {
  readonly name: string;
  /** Empty if the reporting node cannot reach the member, and does not remember its address. */
  readonly address: string;
  /** A further address, as from outside the cluster's network. */
  readonly advertised?: string | undefined;
  /** Whether the reporting node reaches the member. */
  readonly live: boolean;
  readonly draining?: boolean | undefined;
}

/** A cluster as reported by a node. */
interface Report {
  readonly id?: string;
  readonly coordinator?: string;
  readonly nodes: readonly ReportedNode[];
}

/** The facts that a client has learned from its cluster, and that a context saves for the next. */
export interface LearnedNodes {
  /** Further node addresses, last learned from the cluster. */
  readonly learned?: readonly string[] | undefined;
  /** The identity that those addresses must show. A configured address gave it. */
  readonly identity?: string | undefined;
}

export interface KnownNodes extends LearnedNodes {
  /** Node addresses that the user configured, as opposed to discovered ones. */
  readonly nodes: readonly string[];
  readonly openPool: OpenPool;
  readonly onOutage?: ((outage: Outage) => void) | undefined;
}

/**
 * Most node addresses that a client keeps, because each may cost a connection. Each node may have
 * two addresses of its own, and a third that the user configured.
 */
const addressesMax = 3 * limits.nodesMax;

/**
 * The configured and the learned nodes of a client. Calls use them round robin, and failed nodes
 * last.
 */
export class NodeList {
  readonly #tools: NodeDependencies;
  readonly #onOutdated: () => void;
  readonly #given: readonly RemoteNode[];
  #nodes: readonly RemoteNode[];
  /**
   * Nodes that the client no longer uses for new calls, but that may still have calls in flight.
   */
  readonly #leaving = new Set<RemoteNode>();
  #outage: OutageReporter | undefined;
  #roundRobinIndex = 0;

  /**
   * Builds the client's node list from the configured addresses and those discovered earlier.
   * `onOutdated` is called when a node fails, or the configured addresses lead to another broker.
   * @throws ChasquiError `invalid_request` when an address is not an http(s) URL, or there is none,
   * or there are too many.
   */
  constructor(
    { nodes, learned = [], identity, openPool, onOutage }: KnownNodes,
    onOutdated = () => {},
  ) {
    this.#outage = new OutageReporter(onOutage);
    this.#onOutdated = onOutdated;
    const broker = new KnownBroker(identity, () => {
      this.#replaceLearned([]);
      onOutdated();
    });
    this.#tools = { openPool, broker, onChange: this.#onChange };

    const addresses = new Map(nodes.map(toAddress).map((address) => [address.url, address]));
    if (addresses.size === 0) {
      throw new ChasquiError('invalid_request', { detail: 'The list of nodes is empty.' });
    }
    if (addresses.size > addressesMax) {
      throw new ChasquiError('invalid_request', {
        detail: `The list of nodes has more than ${addressesMax} addresses.`,
      });
    }

    this.#given = [...addresses.values()].map(
      (address) => new RemoteNode(address, 'configured', this.#tools),
    );
    this.#nodes = this.#given;

    const given = new Set(addresses.keys());
    const known = learned.map(parseNodeAddress).filter((one) => one !== undefined);
    const others = known.filter(({ url }) => !given.has(url)).slice(0, addressesMax - given.size);
    this.#replaceLearned(others);
    for (const node of this.#given) {
      node.awaitsProbe = others.length > 0;
    }
    this.#roundRobinIndex = Math.floor(Math.random() * this.#nodes.length);
  }

  get all(): readonly RemoteNode[] {
    return this.#nodes;
  }

  get count(): number {
    return this.#nodes.length;
  }

  get areAllDown(): boolean {
    return this.#nodes.every(({ isDown }) => isDown);
  }

  /** The addresses of all nodes that the client knows, the configured ones first. */
  get urls(): readonly string[] {
    return this.#nodes.map((node) => node.url);
  }

  /** The address of a node that is believed to be up. If all are down, the first address. */
  get respondingNode(): string {
    return (this.#nodes.find(({ isReachable }) => isReachable) ?? this.#nodes[0]!).url;
  }

  get learned(): LearnedNodes {
    const learned = this.#learnedUrls;
    return learned.length === 0 ? { learned } : { learned, identity: this.#tools.broker.text };
  }

  get #learnedUrls(): readonly string[] {
    return this.urls.slice(this.#given.length);
  }

  /** The addresses to try for each node: one that works, else those that once did, else all. */
  get byMember(): readonly (readonly RemoteNode[])[] {
    const primaries = this.#nodes.filter(({ primary }) => primary === undefined);
    return primaries.map((first) => {
      const addresses = this.#nodes.filter((node) => node === first || node.primary === first);
      const working = addresses.find(({ isReachable }) => isReachable);
      if (working !== undefined) {
        return [working];
      }
      const known = addresses.filter(({ isWorthTrying }) => isWorthTrying);
      return known.length > 0 ? known : addresses;
    });
  }

  /**
   * Picks the node for a call's next try: the one named `leader` if it is healthy and untried,
   * otherwise round robin. Probes the new and the failed addresses in the background.
   */
  next(tried: ReadonlySet<RemoteNode>, leader?: string): RemoteNode {
    if (this.#nodes.length === 1) {
      return this.#nodes[0]!;
    }

    const isWanted = (node: RemoteNode) =>
      node.name === leader && node.isFirstChoice && !tried.has(node);
    const wanted = leader === undefined ? undefined : this.#nodes.find(isWanted);
    const chosen = wanted ?? this.#nextRoundRobin(tried);

    for (const node of this.#nodes) {
      if (node.awaitsProbe && !node.isDown) {
        void node.check();
      } else if (node !== chosen) {
        node.health.recheck();
      }
    }
    return chosen;
  }

  #nextRoundRobin(tried: ReadonlySet<RemoteNode>): RemoteNode {
    const rotated = [
      ...this.#nodes.slice(this.#roundRobinIndex),
      ...this.#nodes.slice(0, this.#roundRobinIndex),
    ];
    const chosen = bestNode(usableNodes(rotated), tried);
    this.#roundRobinIndex = (this.#nodes.indexOf(chosen) + 1) % this.#nodes.length;
    return chosen;
  }

  /** Whether a call has an untried node to fail over to. */
  hasOther(tried: ReadonlySet<RemoteNode>): boolean {
    return usableNodes(this.#nodes).some((node) => !tried.has(node));
  }

  /** The node at this address, if the client still uses it. */
  at(url: string): RemoteNode | undefined {
    return this.#nodes.find((node) => node.url === url);
  }

  /**
   * Takes in the members that a node reported. A node that reaches no majority may be the one that
   * is cut off: its report only adds addresses. Returns whether the report's leaders can be
   * believed.
   */
  learn({ id, coordinator, nodes: members }: Report, reporterUrl: string): boolean {
    const reporter = this.at(reporterUrl);
    if (reporter === undefined) {
      return false;
    }
    if (!reporter.isLearned && !reporter.showsIdentity && id !== undefined) {
      this.#tools.broker.adopt(identityText({ cluster: id }));
    }
    if (coordinator === 'standalone') {
      this.#replaceLearned([]);
      return true;
    }

    const listed = membersByUrl(members);
    const hasMajority = members.filter(({ live }) => live).length > members.length / 2;
    // A member without an address may be any of the known nodes.
    const mayForget = hasMajority && members.every(({ address }) => address !== '');
    const kept = mayForget ? [] : this.#learnedUrls;
    this.#learnAddresses([...listed.keys(), ...kept], reporter.address);
    this.#nameNodes(listed);

    if (!hasMajority) {
      reporter.isPreferred = false;
      return false;
    }
    for (const node of this.#nodes) {
      const member = listed.get(node.url) ?? members.find(({ name }) => name === node.name);
      // A configured address may be that of a proxy.
      node.isPreferred = member === undefined ? !node.isLearned : member.live && !member.draining;
    }
    return !reporter.health.isRefusing;
  }

  /** Gives each listed address the name of its node, and links the two addresses of a node. */
  #nameNodes(listed: ReadonlyMap<string, ReportedNode>): void {
    for (const node of this.#nodes) {
      const member = listed.get(node.url);
      const first = member && this.#nodes.find(({ url }) => listed.get(url) === member);
      node.name = member?.name ?? node.name;
      node.primary = node.isLearned && first !== node ? first : undefined;
    }
  }

  /** Replaces the learned addresses. Skips new ones that are unsafe to send a token to. */
  #learnAddresses(urls: readonly string[], reporter: NodeAddress): void {
    const given = this.#given.map(({ address }) => address);
    const addresses = [...new Set(urls)]
      .map(parseNodeAddress)
      .filter((address) => address !== undefined);
    const others = addresses.filter(({ url }) => !given.some((address) => address.url === url));
    const safe = others.filter(
      (address) =>
        this.at(address.url) !== undefined || isSafeLearnedAddress(address, reporter, given),
    );
    this.#replaceLearned(safe.slice(0, addressesMax - given.length));
  }

  /** Lists each node with its last failure, for an error message. */
  troubles(): string {
    const troubles = this.#nodes
      .map(({ route, health }) => `${route}: ${health.trouble ?? 'not tried'}`)
      .join('; ');
    return troubles.includes(distrustReasons.otherTimeline)
      ? `${troubles}. To follow the new timeline, configure the address of one of its nodes`
      : troubles;
  }

  /** Ends idle connections at once and running calls with an error. */
  async close(): Promise<void> {
    this.#outage = undefined;
    await Promise.all([...this.#nodes, ...this.#leaving].map(({ pool }) => pool.destroy()));
  }

  readonly #onChange = (node: RemoteNode): void => {
    if (!node.isDown) {
      this.#outage?.recordResponse();
      return;
    }

    if (node.health.hasJustFailed) {
      this.#doubtSpareOf(node);
      this.#onOutdated();
    }
    if (this.areAllDown) {
      this.#outage?.failed(this.troubles());
    }
  };

  /** Keeps calls from a failed node's other address until it responds: the node may be frozen. */
  #doubtSpareOf(failed: RemoteNode): void {
    const spare = this.#nodes.find(({ primary }) => primary === failed);
    if (spare !== undefined && !failed.awaitsProbe) {
      spare.awaitsProbe = true;
    }
  }

  #replaceLearned(learned: readonly NodeAddress[]): void {
    const before = new Map(this.#nodes.slice(this.#given.length).map((node) => [node.url, node]));
    const nodes = learned.map((address) => {
      const node = before.get(address.url) ?? new RemoteNode(address, 'learned', this.#tools);
      before.delete(address.url);
      return node;
    });
    this.#nodes = [...this.#given, ...nodes];
    this.#roundRobinIndex %= this.#nodes.length;
    for (const node of before.values()) {
      this.#retire(node);
    }
  }

  /** Closes a node's connections after its running calls have finished. */
  #retire(node: RemoteNode): void {
    this.#leaving.add(node);
    const forget = () => this.#leaving.delete(node);
    node.pool.close().then(forget, forget);
  }
}

/**
 * Maps each valid address to its member. A member's own address comes before its advertised one.
 */
function membersByUrl(members: readonly ReportedNode[]): Map<string, ReportedNode> {
  const listed = new Map<string, ReportedNode>();
  for (const member of members) {
    for (const text of [member.address, member.advertised ?? '']) {
      const address = parseNodeAddress(text);
      if (address !== undefined) {
        listed.set(address.url, member);
      }
    }
  }
  return listed;
}

function toAddress(text: string): NodeAddress {
  const address = parseNodeAddress(text);
  if (address !== undefined) {
    return address;
  }
  throw new ChasquiError('invalid_request', {
    detail: `${JSON.stringify(withoutSecrets(text))} is not the address of a node: write ${withScheme(text) ?? 'http://HOST:PORT'}. If the node uses TLS, write https://.`,
  });
}

/** Prefixes an invalid node address with `http://` to suggest a correction. Most lack only that. */
const withScheme = (text: string): string | undefined =>
  withoutSecrets(text) === text ? parseNodeAddress(`http://${text}`)?.url : undefined;
