// Runs node b and prints its address. Node a is at the address given as argument. Exits with its
// parent.
import { startPeer } from './with-peers.ts';

const [address = ''] = process.argv.slice(2);
const peer = await startPeer('b', { settings: { heartbeatMs: 60_000 } });
peer.handleCall = (_from, call) =>
  call.type === 'catalogEnd' ? new Promise(() => {}) : Promise.resolve(1);
peer.network.know(new Map([['a', address]]));
process.stdout.write(`${peer.network.address}\n`);
process.stdin.on('end', () => process.exit());
process.stdin.resume();
