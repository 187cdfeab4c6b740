import { withoutSecrets } from '../../../proto/text/without-secrets.ts';
import { ChasquiError } from '../chasqui-error.ts';
import { Node } from './node.ts';
import { mayLearn, type NodeAddress, parseNodeAddress } from './node-address.ts';
import { type Outage, OutageReport } from './outage-report.ts';
import type { OpenPool } from './pool.ts';

/** A cluster member as reported by a node. */
export interface ReportedNode {
  readonly name: string;
  /** Empty if the reporting node cannot reach the member, and does not remember its address. */
  readonly address: string;
  /** Whether the reporting node reaches the member. */
  readonly live: boolean;
  readonly draining?: boolean | undefined;
}

export interface KnownNodes {
  /** Node addresses that the user configured, as opposed to discovered ones. */
  readonly nodes: readonly string[];
  /** Node addresses that an earlier client learned from the cluster. */
  readonly learned?: readonly string[] | undefined;
  readonly openPool: OpenPool;
  readonly onOutage?: ((outage: Outage) => void) | undefined;
}

/**
 * Most node addresses that a client keeps, because each may cost a connection. No cluster is this
 * large.
 */
const nodesMax = 64;

/**
 * The configured and the learned nodes of a client. Calls use them round robin, and failed nodes
 * last.
 */
export class NodeList {
  readonly #openPool: OpenPool;
  readonly #given: readonly Node[];
  #nodes: readonly Node[];
  /**
   * Nodes that the client no longer uses for new calls, but that may still have calls in flight.
   */
  readonly #leaving = new Set<Node>();
  #outage: OutageReport | undefined;
  #turn = 0;

  /**
   * Builds the client's node list from the configured addresses and those discovered earlier.
   * @throws ChasquiError `invalid_request` when an address is not an http(s) URL, or there is none,
   * or there are too many.
   */
  constructor({ nodes, learned = [], openPool, onOutage }: KnownNodes) {
    this.#outage = new OutageReport(onOutage);
    this.#openPool = openPool;
    const addresses = new Map(nodes.map(toAddress).map((address) => [address.url, address]));
    if (addresses.size === 0) {
      throw new ChasquiError('invalid_request', { detail: 'The list of nodes is empty.' });
    }
    if (addresses.size > nodesMax) {
      throw new ChasquiError('invalid_request', {
        detail: `The list of nodes has more than ${nodesMax} addresses.`,
      });
    }
    this.#given = [...addresses.values()].map(
      (address) => new Node(address, openPool, this.#onChange),
    );
    this.#nodes = this.#given;
    const given = new Set(addresses.keys());
    const known = learned.map(parseNodeAddress).filter((one) => one !== undefined);
    const others = known.filter(({ url }) => !given.has(url)).slice(0, nodesMax - given.size);
    this.#replaceLearned(others);
    this.#turn = Math.floor(Math.random() * this.#nodes.length);
  }

  get all(): readonly Node[] {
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
  get answering(): string {
    return (this.#nodes.find(({ isDown }) => !isDown) ?? this.#nodes[0]!).url;
  }

  /** Node addresses that the client learned from the cluster, without the configured ones. */
  get learned(): readonly string[] {
    return this.urls.slice(this.#given.length);
  }

  /**
   * Picks the node for a call's next try: the one at URL `best` if it is healthy and untried,
   * otherwise round robin. If all nodes have failed, picks the one whose cooldown ends first.
   */
  next(tried: ReadonlySet<Node>, best?: string): Node {
    if (this.#nodes.length === 1) {
      return this.#nodes[0]!;
    }
    const wanted = this.#nodes.find(
      (node) => node.url === best && node.isFirstChoice && !tried.has(node),
    );
    const chosen = wanted ?? this.#choose(tried);
    if (wanted === undefined) {
      this.#turn = (this.#nodes.indexOf(chosen) + 1) % this.#nodes.length;
    }
    for (const node of this.#nodes) {
      if (node !== chosen) {
        node.health.recheck();
      }
    }
    return chosen;
  }

  /**
   * Whether a call has an untried node to fail over to. Failed nodes count only if no node is
   * healthy.
   */
  hasOther(tried: ReadonlySet<Node>): boolean {
    return this.#usable().some((node) => !tried.has(node));
  }

  /**
   * The healthy nodes, or all if none is healthy. A failed node may be frozen, and trying it would
   * cost seconds.
   */
  #usable(): readonly Node[] {
    const healthy = this.#nodes.filter((node) => !node.isDown);
    return healthy.length > 0 ? healthy : this.#nodes;
  }

  /** The node at this address, if the client still uses it. */
  at(url: string): Node | undefined {
    return this.#nodes.find((node) => node.url === url);
  }

  /**
   * Takes in the members that a node reported. A node that reaches no majority may be the one that
   * is cut off: its report only adds addresses. Returns whether the report's leaders can be
   * believed.
   */
  learn(members: readonly ReportedNode[], reporterUrl: string): boolean {
    const hasMajority = members.filter(({ live }) => live).length > members.length / 2;
    const reporter = this.at(reporterUrl);
    const listed = new Map<string, ReportedNode>();
    for (const member of members) {
      listed.set(parseNodeAddress(member.address)?.url ?? '', member);
    }
    // A member without an address may be any of the known nodes.
    const mayForget = hasMajority && members.every(({ address }) => address !== '');
    this.#learnAddresses(
      [...listed.keys(), ...(mayForget ? [] : this.learned)],
      toAddress(reporterUrl),
    );
    for (const node of this.#nodes) {
      node.name = listed.get(node.url)?.name ?? node.name;
      if (!hasMajority) {
        continue;
      }
      const member = listed.get(node.url) ?? members.find(({ name }) => name === node.name);
      // A configured address may be that of a proxy.
      node.isPreferred =
        member === undefined ? this.#given.includes(node) : member.live && !member.draining;
    }
    if (!hasMajority && reporter !== undefined) {
      reporter.isPreferred = false;
    }
    return hasMajority && reporter?.health.isRefusing !== true;
  }

  /** Replaces the learned addresses. Skips new ones that are unsafe to send a token to. */
  #learnAddresses(urls: readonly string[], reporter: NodeAddress): void {
    const given = this.#given.map(({ address }) => address);
    const addresses = [...new Set(urls)]
      .map(parseNodeAddress)
      .filter((address) => address !== undefined);
    const others = addresses.filter(({ url }) => !given.some((address) => address.url === url));
    const safe = others.filter(
      (address) => this.at(address.url) !== undefined || mayLearn(address, reporter, given),
    );
    this.#replaceLearned(safe.slice(0, nodesMax - given.length));
  }

  /** Lists each node with its last failure, for an error message. */
  troubles(): string {
    return this.#nodes
      .map(({ route, health }) => `${route}: ${health.trouble ?? 'not tried'}`)
      .join('; ');
  }

  /** Ends idle connections at once and running calls with an error. */
  async close(): Promise<void> {
    this.#outage = undefined;
    await Promise.all([...this.#nodes, ...this.#leaving].map(({ pool }) => pool.destroy()));
  }

  readonly #onChange = ({ isDown }: Node): void => {
    if (!isDown) {
      this.#outage?.answered();
    } else if (this.#nodes.every((node) => node.isDown)) {
      this.#outage?.failed(this.troubles());
    }
  };

  #choose(tried: ReadonlySet<Node>): Node {
    const usable = this.#usable();
    const fresh = usable.filter((node) => !tried.has(node));
    const candidates = fresh.length > 0 ? fresh : usable;
    const inTurn = [...this.#nodes.slice(this.#turn), ...this.#nodes.slice(0, this.#turn)];
    const choice = inTurn.filter((node) => candidates.includes(node));
    const healthy = choice.filter((node) => !node.isDown);
    const best =
      healthy.find((node) => node.isFirstChoice) ??
      healthy.find((node) => node.isPreferred) ??
      healthy[0];
    const isSooner = (node: Node, other: Node) =>
      node.health.cooldownUntil < other.health.cooldownUntil;
    return best ?? choice.reduce((first, node) => (isSooner(node, first) ? node : first));
  }

  #replaceLearned(learned: readonly NodeAddress[]): void {
    const before = new Map(this.#nodes.slice(this.#given.length).map((node) => [node.url, node]));
    const nodes = learned.map((address) => {
      const node = before.get(address.url) ?? new Node(address, this.#openPool, this.#onChange);
      before.delete(address.url);
      return node;
    });
    this.#nodes = [...this.#given, ...nodes];
    this.#turn %= this.#nodes.length;
    for (const node of before.values()) {
      this.#retire(node);
    }
  }

  /** Closes a node's connections after its running calls have finished. */
  #retire(node: Node): void {
    this.#leaving.add(node);
    const forget = () => this.#leaving.delete(node);
    node.pool.close().then(forget, forget);
  }
}

function toAddress(text: string): NodeAddress {
  const address = parseNodeAddress(text);
  if (address !== undefined) {
    return address;
  }
  throw new ChasquiError('invalid_request', {
    detail: `${JSON.stringify(withoutSecrets(text))} is not the address of a node: write ${withScheme(text) ?? 'http://HOST:PORT'}.`,
  });
}

/** Prefixes an invalid node address with `http://` to suggest a correction. Most lack only that. */
const withScheme = (text: string): string | undefined =>
  withoutSecrets(text) === text ? parseNodeAddress(`http://${text}`)?.url : undefined;
