import { connect } from 'mqtt';
import { mqttLogin } from '../cluster/cluster-client.ts';
import type { ProgramContext } from './program.ts';

/**
 * mqtt.js would wait 90 s for a silent node, and 30 s for a new connection. Only a device can
 * shorten that.
 */
export const deviceTimes = { keepalive: 3, connectTimeout: 5_000 };

/** The addresses of `length` nodes, from the `first`. They repeat if there are fewer nodes. */
export function serversFrom(nodes: ProgramContext['nodes'], first: number, length = nodes.length) {
  const all = nodes.map(({ host, ports }) => ({ host, port: ports.mqtt }));
  return Array.from({ length }, (_, step) => all[(first + step) % all.length]!);
}

/**
 * Starts one mqtt.js device at each node. A device knows all nodes, and receives its own messages
 * from each topic.
 */
export function startDevices({ nodes, topics, track, repeat, cleanup }: ProgramContext): void {
  for (const [index, { name }] of nodes.entries()) {
    const servers = serversFrom(nodes, index);
    // By default, mqtt.js gives up for good when one node refuses its connection.
    const device = connect({
      servers,
      ...mqttLogin,
      ...deviceTimes,
      reconnectOnConnackError: true,
    });
    cleanup.defer(() => void device.end(true));
    // After a reconnect, mqtt.js sends its unconfirmed messages again, one at a time. Only then
    // does it emit `connect` and subscribe. So until then, a PUBACK is the only progress that a
    // broker can give it.
    let isResending = false;
    device.on('connect', () => (isResending = false));
    device.on('close', () => {
      isResending = true;
      // mqtt.js cannot cope with a list that gets shorter.
      device.options.servers = serversFrom(nodes, index, servers.length);
    });
    for (const topic of topics) {
      const address = `${topic}/${name}`;
      const progress = track('devices', `the device that began at ${name}, with ${topic}`);
      device.on('error', (error) => progress.failed(error));
      let hasReceived = false;
      device.on('message', (arrived) => {
        if (arrived !== address) {
          return;
        }
        hasReceived = true;
        progress.succeeded();
      });
      const recordFailure = (error?: Error | null) => error && progress.failed(error);
      // mqtt.js renews a subscription after a reconnect. One that fails at first must be asked for
      // again.
      const subscribe = () => hasReceived || device.subscribe(address, { qos: 1 }, recordFailure);
      device.on('connect', subscribe);
      const recordPuback = () => isResending && progress.succeeded();
      const publish = () =>
        device.publishAsync(address, 'reading', { qos: 1 }).then(recordPuback, recordFailure);
      repeat(async () => device.connected && publish());
    }
  }
}
