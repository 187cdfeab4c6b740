// The other brokers. Each uses its fastest well-known Node client, with the fastest settings that
// we know.
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect as connectAmqp } from 'amqplib';
import { connectAsync as connectMqtt } from 'mqtt';
import { createClient as createRedis } from 'redis';
import { freePorts } from '../../test/rig/network/free-ports.ts';
import { queue } from '../bench-broker.ts';
import { consumers, max } from '../harness/traffic.ts';
import type { Calls, Rival, RivalServers, Send, WorkerPlan } from './rival.ts';

export const host = '127.0.0.1';
/**
 * The number of unacked messages that a rival may push to its consumer: as many as Chasqui's
 * consumers hold.
 */
const prefetch = max * consumers * 2;

/** Starts a Redis that syncs each write before it responds. Returns its port. */
export async function startRedis(servers: RivalServers): Promise<number> {
  const [port] = (await freePorts(1)) as [number];
  const settings = { bind: host, port, appendonly: 'yes', appendfsync: 'always', save: '' };
  const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)]);
  await servers.run('redis-server', args, 'Ready to accept connections');
  return port;
}

export const redis: Rival = {
  name: 'Redis',
  confirms: 'on disk (a stream, appendfsync always)',
  program: 'redis-server',
  package: 'redis-server',
  async start(servers) {
    const port = await startRedis(servers);
    const open = async () =>
      servers.adopt(await createRedis({ socket: { host, port } }).connect(), (one) =>
        one.destroy(),
      );
    const [first, ...readers] = await Promise.all([
      open(),
      ...Array.from({ length: consumers }, open),
    ]);
    await first.xGroupCreate(queue, 'workers', '0', { MKSTREAM: true });
    const read = async (reader: typeof first, options: { COUNT: number; BLOCK?: number }) => {
      const response = await reader.xReadGroup(
        'workers',
        'bench',
        { key: queue, id: '>' },
        options,
      );
      return (
        (response as { messages: { id: string }[] }[] | null)?.[0]?.messages.map(({ id }) => id) ??
        []
      );
    };
    const consume = async (reader: typeof first) => {
      for (let acking: Promise<unknown> | undefined; ;) {
        const ids = await read(reader, { COUNT: max });
        await acking;
        if (ids.length === 0) {
          return;
        }
        acking = reader.xAck(queue, 'workers', ids);
      }
    };
    const work = async ({ concurrency, handle }: WorkerPlan) => {
      let isStopped = false;
      const working = (async () => {
        for (let acking: Promise<unknown> | undefined; !isStopped || void (await acking);) {
          const ids = await read(readers[0]!, { COUNT: concurrency, BLOCK: 20 });
          ids.forEach(handle);
          if (ids.length > 0) {
            acking = readers[0]!.xAck(queue, 'workers', ids);
          }
        }
      })();
      return () => {
        isStopped = true;
        return working;
      };
    };
    const sendWith =
      (client: typeof first): Send =>
      (payload) =>
        client.xAdd(queue, '*', { payload });
    return {
      send: sendWith(first),
      openProducer: async () => sendWith(await open()),
      drain: () => Promise.all(readers.map(consume)),
      purge: () => first.xTrim(queue, 'MAXLEN', 0),
      work,
    };
  },
};

export function rabbitMq(nodes: number): Rival {
  return {
    name: 'RabbitMQ',
    confirms: `on ${nodes === 1 ? 'disk' : 'two of three disks'} (a quorum queue)`,
    program: 'rabbitmq-server',
    package: 'rabbitmq-server',
    start: async (servers) => rabbitMqCalls(servers, await startRabbitMq(servers, nodes), queue),
  };
}

/** The calls of amqplib on a quorum queue. `stack` closes the connections. */
export async function rabbitMqCalls(
  stack: AsyncDisposableStack,
  port: number,
  queue: string,
): Promise<Calls> {
  const open = async () => {
    const connection = await connectAmqp(`amqp://${host}:${port}`, { noDelay: true });
    stack.defer(() => connection.close());
    return connection.createConfirmChannel();
  };
  const channel = await open();
  const consuming = await open();
  await channel.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } });
  await channel.prefetch(prefetch);
  const sendWith =
    (own: typeof channel): Send =>
    (payload) =>
      new Promise<void>((resolve, reject) => {
        own.sendToQueue(queue, Buffer.from(payload), { persistent: true }, (error) =>
          error ? reject(error) : resolve(),
        );
      });
  const work = async (plan: WorkerPlan) => {
    await consuming.prefetch(Math.max(plan.concurrency, plan.prefetch));
    const { consumerTag } = await consuming.consume(queue, (message) => {
      plan.handle();
      consuming.ack(message!);
    });
    return () => consuming.cancel(consumerTag);
  };
  const drain = async (count: number) => {
    const done = Promise.withResolvers<void>();
    let left = count;
    const { consumerTag } = await channel.consume(queue, (message) => {
      if (--left % max === 0) {
        channel.ack(message!, true);
      }
      if (left === 0) {
        done.resolve();
      }
    });
    await done.promise;
    await channel.cancel(consumerTag);
  };
  const purge = () => channel.purgeQueue(queue);
  return {
    send: sendWith(channel),
    openProducer: async () => sendWith(await open()),
    drain,
    purge,
    work,
  };
}

/**
 * Starts the nodes of a RabbitMQ cluster and their own name server. Returns the AMQP port of the
 * first node. With `mqttPorts`, the nodes also serve MQTT.
 */
export async function startRabbitMq(
  servers: RivalServers,
  count: number,
  mqttPorts?: readonly number[],
): Promise<number> {
  const [namePort, ...ports] = await freePorts(1 + count * 2);
  const erlang = {
    HOME: servers.directory,
    ERL_EPMD_ADDRESS: host,
    ERL_EPMD_PORT: String(namePort),
  };
  // Nodes that start together would each create a cookie of their own.
  writeFileSync(join(servers.directory, '.erlang.cookie'), randomUUID(), { mode: 0o400 });
  await servers.run('epmd', ['-d'], 'epmd running', erlang);
  const names = Array.from({ length: count }, (_, index) => `rabbit${index}@localhost`);
  const members = names.map(
    (name, index) => `cluster_formation.classic_config.nodes.${index} = ${name}`,
  );
  const plugins = mqttPorts === undefined ? [] : ['rabbitmq_mqtt'];
  const pluginsFile = join(servers.directory, 'enabled-plugins');
  writeFileSync(pluginsFile, `[${plugins.join()}].\n`);
  // The nodes start together, because a node of RabbitMQ 4 waits for its peers.
  const starts = names.map(async (name, index) => {
    const file = join(servers.directory, `${name}.conf`);
    const settings = [
      `listeners.tcp.1 = ${host}:${ports[index]}`,
      `distribution.listener.interface = ${host}`,
    ];
    if (mqttPorts !== undefined) {
      settings.push(`mqtt.listeners.tcp.1 = ${host}:${mqttPorts[index]}`);
      settings.push('mqtt.durable_queue_type = quorum');
    }
    writeFileSync(file, `${[...settings, ...members].join('\n')}\n`);
    await servers.run('rabbitmq-server', [], `completed with ${plugins.length} plugins`, {
      ...erlang,
      RUNNING_UNDER_SYSTEMD: 'true', // The script then replaces itself by the server.
      RABBITMQ_NODENAME: name,
      RABBITMQ_DIST_PORT: String(ports[count + index]),
      RABBITMQ_CONFIG_FILE: file,
      RABBITMQ_ENABLED_PLUGINS_FILE: pluginsFile,
      RABBITMQ_MNESIA_BASE: servers.directory,
      RABBITMQ_LOG_BASE: servers.directory,
    });
  });
  await Promise.all(starts);
  return ports[0]!;
}

/** Starts Mosquitto, which stores nothing on disk and checks no password. Returns its port. */
export async function startMosquitto(servers: RivalServers): Promise<number> {
  const [port] = (await freePorts(1)) as [number];
  // Without TCP_NODELAY, Mosquitto's acks wait 40 ms each round. That would be an unfair
  // comparison.
  const settings = [
    'allow_anonymous true',
    'max_queued_messages 0',
    `max_inflight_messages ${prefetch}`,
  ];
  const text = [`listener ${port} ${host}`, ...settings, 'set_tcp_nodelay true'].join('\n');
  writeFileSync(join(servers.directory, 'mosquitto.conf'), `${text}\n`);
  await servers.run('mosquitto', ['-c', 'mosquitto.conf'], ' running');
  return port;
}

export const mosquitto: Rival = {
  name: 'Mosquitto',
  confirms: 'in memory only (QoS 1, a persistent session)',
  program: 'mosquitto',
  package: 'mosquitto',
  async start(servers) {
    const url = `mqtt://${host}:${await startMosquitto(servers)}`;
    const session = { clientId: 'workers', clean: false };
    const subscriber = await connectMqtt(url, session);
    await subscriber.subscribeAsync(queue, { qos: 1 });
    await subscriber.endAsync();
    const producer = servers.adopt(await connectMqtt(url), async (client) => client.endAsync());
    const drain = async (count: number) => {
      let left = count;
      const done = Promise.withResolvers<void>();
      subscriber
        .removeAllListeners('message')
        .on('message', () => --left === 0 && setImmediate(done.resolve));
      subscriber.reconnect();
      await done.promise;
      await subscriber.endAsync();
    };
    return { send: (payload) => producer.publishAsync(queue, payload, { qos: 1 }), drain };
  },
};
