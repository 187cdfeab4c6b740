import type { PeerHandlers } from '../../runtime/membership/peer-network-types.ts';
import type { After } from '../../runtime/time/clock.ts';
import { NodeClock } from '../../runtime/time/node-clock.ts';
import { FaultProxy } from '../../test/rig/network/with-proxy.ts';
import { GrpcPeerNetwork, type GrpcPeerOptions } from '../grpc-peer-network.ts';

/** A test node: its network, the events that it received, and its handlers. */
export interface TestPeer {
  readonly network: GrpcPeerNetwork;
  /** Received events, such as `connected b`, `disconnected b` and `b 3 fenced`. */
  readonly received: string[];
  readonly logged: {
    readonly level: string;
    readonly message: string;
    readonly fields: Record<string, unknown>;
  }[];
  /** The proxy through which other nodes reach this one. */
  readonly proxy: FaultProxy;
  receive: PeerHandlers['receive'];
  handleCall: PeerHandlers['answer'];
  snapshot: PeerHandlers['snapshot'];
}

export const after: After = (delayMs, callback) => {
  const timer = setTimeout(callback, delayMs);
  return () => clearTimeout(timer);
};

/** Starts a node behind a proxy. It knows no peers yet. `Network` may be an older release's. */
export async function startPeer(
  node: string,
  options: Partial<GrpcPeerOptions> = {},
  Network = GrpcPeerNetwork,
): Promise<TestPeer> {
  const proxy = new FaultProxy('http://127.0.0.1:1');
  await proxy.listen();
  const logged: TestPeer['logged'] = [];
  const logAs = (level: string) => (fields: unknown, message?: string) => {
    logged.push({ level, message: message ?? '', fields: fields as Record<string, unknown> });
  };
  const network = await Network.listen({
    node,
    listen: '127.0.0.1:0',
    advertise: new URL(proxy.address).host,
    clusterId: () => 'test',
    reach: () => ({ catalogEnd: 0, heard: [], uncallable: [] }),
    health: () => ({ runningMs: 0, problems: [] }),
    clock: new NodeClock(),
    after,
    log: { info: logAs('info'), warn: logAs('warn'), error: logAs('error') },
    ...options,
  }).catch(async (error) => {
    await proxy.close();
    throw error;
  });
  proxy.target = new URL(`http://${network.listening}`);
  const received: string[] = [];
  const peer: TestPeer = {
    network,
    received,
    logged,
    proxy,
    receive: (from, partition, { type }) => void received.push(`${from} ${partition} ${type}`),
    handleCall: () => Promise.resolve(0),
    snapshot: async function* () {},
  };
  network.open({
    receive: (...message) => peer.receive(...message),
    connected: (other) => received.push(`connected ${other}`),
    disconnected: (other) => received.push(`disconnected ${other}`),
    answer: (from, call, ...rest) =>
      call.type === 'ping' ? Promise.resolve(undefined) : peer.handleCall(from, call, ...rest),
    snapshot: (partition, follower) => peer.snapshot(partition, follower),
  });
  return peer;
}

export async function stopPeer({ network, proxy }: TestPeer): Promise<void> {
  network.close();
  await proxy.close();
}

export type Peers = Readonly<Record<string, TestPeer>>;

/** Gives every node the addresses of all others. */
export function introduceAll(peers: Peers): void {
  const addresses = new Map(
    Object.entries(peers).map(([node, { network }]) => [node, network.address]),
  );
  for (const { network } of Object.values(peers)) {
    network.know(addresses);
  }
}

/**
 * Runs `body` with the nodes a and b, which know each other. `optionsOf` changes the options of a
 * node.
 */
export async function withPeers(
  body: (peers: { readonly a: TestPeer; readonly b: TestPeer }) => Promise<void>,
  optionsOf: (node: string) => Partial<GrpcPeerOptions> = () => ({}),
): Promise<void> {
  const started: TestPeer[] = [];
  try {
    const a = await startPeer('a', optionsOf('a'));
    const b = await startPeer('b', optionsOf('b'));
    started.push(a, b);
    introduceAll({ a, b });
    await body({ a, b });
  } finally {
    for (const peer of started) {
      await stopPeer(peer);
    }
  }
}
