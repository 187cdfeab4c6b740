import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connectAsync } from 'mqtt';
import codec, { type IConnectPacket, type Packet } from 'mqtt-packet';
import { sumOf } from '../../proto/shared/sum.ts';
import { waitUntil } from '../test/rig/wait-until.ts';
import { type BenchBroker, mqttUrlOf, startBroker } from './bench-broker.ts';
import type { Benchmark, Finding, Row, Scale } from './harness/benchmark.ts';
import { measure, type WorkResult } from './harness/measure.ts';
import { findProgram, RivalServers } from './rivals/rival.ts';
import { startMosquitto } from './rivals/rivals.ts';

const payload = Buffer.alloc(256, 'x');
const password = 'only for measuring';
const inFlight = 500;
const subscribers = 100;
const devicesPerUser = 100;
const hashingThreads = 4;

const times = <T>(count: number, work: (index: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)));
const publishPacket = (topic: string, qos: 0 | 1, messageId = 0) =>
  codec.generate({ cmd: 'publish', topic, payload, qos, messageId, dup: false, retain: false });

/** Connects a bare socket, which costs the measuring process much less than an MQTT library. */
async function openSocket(
  port: number,
  filter?: string,
  options: Partial<IConnectPacket> = {},
): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => {});
  const ask = async (packet: Packet) => {
    socket.write(codec.generate(packet));
    const [response] = await once(socket, 'data');
    if (response.at(-1) !== 0) {
      throw new Error(`${packet.cmd} got the response ${response.toString('hex')}`);
    }
  };
  await ask({
    cmd: 'connect',
    clientId: '',
    username: 'bench',
    password: Buffer.from(password),
    ...options,
  });
  if (filter) {
    await ask({ cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: filter, qos: 0 }] });
  }
  return socket;
}

async function publishWithLibrary(port: number, seconds: number): Promise<WorkResult> {
  const client = await connectAsync(`mqtt://127.0.0.1:${port}`, { username: 'bench', password });
  const end = performance.now() + seconds * 1000;
  let messages = 0;
  await times(inFlight, async () => {
    for (; performance.now() < end; messages++) {
      await client.publishAsync('meters/a', payload, { qos: 1 });
    }
  });
  await client.endAsync();
  return { messages };
}

/**
 * Writes `packets` in rounds, two at a time. A round ends when `readers` have got `bytes` together.
 * Returns their number.
 */
async function runRounds(
  writer: Socket,
  packets: readonly [Buffer, Buffer],
  readers: Socket[],
  bytes: number,
  seconds: number,
): Promise<number> {
  const end = performance.now() + seconds * 1000;
  const done = Promise.withResolvers<void>();
  let rounds = 0;
  let got = 0;
  const count = ({ length }: { length: number }) => {
    got += length;
    while (got >= (rounds - 1) * bytes && performance.now() < end) {
      writer.write(packets[rounds++ % 2]!);
    }
    if (got === rounds * bytes) {
      done.resolve();
    }
  };
  for (const reader of readers) {
    reader
      .on('data', count)
      .on('close', () => done.reject(new Error('the broker closed a connection')));
  }
  count([]);
  await done.promise;
  for (const socket of [writer, ...readers]) {
    socket.destroy();
  }
  return rounds;
}

const perRound = inFlight / 2;
const roundOf = (packet: (index: number) => Buffer) =>
  Buffer.concat(Array.from({ length: perRound }, (_, index) => packet(index)));

async function publishBare(port: number, seconds: number): Promise<WorkResult> {
  const socket = await openSocket(port);
  const round = (firstId: number) =>
    roundOf((index) => publishPacket('meters/a', 1, firstId + index));
  const pubackBytes = 4;
  return {
    messages:
      perRound *
      (await runRounds(
        socket,
        [round(1), round(1 + perRound)],
        [socket],
        perRound * pubackBytes,
        seconds,
      )),
  };
}

async function fanOut(port: number, seconds: number): Promise<WorkResult> {
  const readers = await times(subscribers, () => openSocket(port, 'news/#'));
  const round = roundOf((index) => publishPacket(`news/${index}`, 0));
  const rounds = await runRounds(
    await openSocket(port),
    [round, round],
    readers,
    round.length * subscribers,
    seconds,
  );
  return { messages: rounds * perRound * subscribers };
}

const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'];

const mqttPortOf = (broker: BenchBroker): number => Number(new URL(mqttUrlOf(broker)).port);

/**
 * Restarts the node, lets all devices connect and subscribe at once, and logs in by REST meanwhile.
 */
async function reconnectDevices(
  broker: BenchBroker,
  { queues: devices, logProgress }: Scale,
  rows: Row[],
): Promise<Finding[]> {
  const node = broker.processes[0]!;
  const users = Math.ceil(devices / devicesPerUser);
  logProgress(`registering ${users} users`);
  for (let user = 0; user < users; user++) {
    await broker.client.users.register({ username: `user${user}`, password });
  }
  await node.end('SIGTERM');
  await node.start();
  const port = mqttPortOf(broker);
  let sockets: Socket[] = [];
  let slowestMs = 0;
  const logIn = async () => {
    const since = performance.now();
    await broker.client.sessions.logIn({ username: 'bench', password });
    slowestMs = Math.max(slowestMs, performance.now() - since);
    return sockets.length > 0;
  };
  // Each thread that has hashed a password keeps 19 MiB. That memory does not belong to the
  // connections.
  for (let round = 0; round < 2 * hashingThreads; round++) {
    await logIn();
  }
  const before = JSON.parse(await node.ask('memory'));
  let resets = 0;
  const openDevice = (index: number): Promise<Socket> =>
    openSocket(port, `devices/${index}/set`, {
      clientId: `device${index}`,
      username: `user${index % users}`,
    }).catch((error) => {
      // The system resets connections that overflow its accept queue. A real device tries again
      // too.
      if (error.code !== 'ECONNRESET') {
        throw error;
      }
      resets += 1;
      return openDevice(index);
    });
  const connectAll = async () => {
    const opening: Promise<Socket>[] = [];
    for (let index = 0; index < devices; index++) {
      opening.push(openDevice(index));
      // Opening all sockets in one go would block this process, and with it the measured log-in.
      if (index % 100 === 0) {
        await new Promise(setImmediate);
      }
    }
    sockets = await Promise.all(opening);
    return { messages: devices };
  };
  const [row] = await Promise.all([
    measure(broker, 'connect and subscribe', connectAll),
    waitUntil('all devices are back', logIn, { everyMs: 500 }),
  ]);
  rows.push(row);
  if (resets > 0) {
    logProgress(`${resets} connections were reset and opened again`);
  }
  const after = JSON.parse(await node.ask('memory'));
  const each = (kind: string) => (after[kind] - before[kind]) / devices / 1000;
  for (const socket of sockets) {
    socket.destroy();
  }
  return [
    {
      what: `${devices} devices of ${users} users are back after a restart in`,
      value: devices / row.perSecond,
      unit: 's',
      atMost: 30,
    },
    { what: 'slowest REST log-in meanwhile', value: slowestMs, unit: 'ms', atMost: 1_000 },
    {
      what: 'heap for an idle connection with one filter',
      value: each('heapUsed'),
      unit: 'KB',
      atMost: 10,
    },
    { what: 'resident memory for the same', value: each('rss'), unit: 'KB', atMost: 10 },
  ];
}

export const mqtt: Benchmark = {
  name: 'mqtt',
  asks: 'How fast is MQTT beside Mosquitto, and what do many devices cost?',
  async run(scale) {
    await using broker = await startBroker(scale, [{ listen }]);
    if (findProgram('mosquitto') === undefined) {
      throw new Error('This bench needs Mosquitto: apt-get install mosquitto');
    }
    await using mosquitto = new RivalServers();
    const mosquittoPort = await startMosquitto(mosquitto);
    const rows: Row[] = [];
    const findings: Finding[] = [];
    const works = {
      'QoS 1 publish by mqtt.js': publishWithLibrary,
      'QoS 1 publish by a bare socket': publishBare,
      [`QoS 0 to ${subscribers} subscribers`]: fanOut,
    };
    for (const [name, work] of Object.entries(works)) {
      scale.logProgress(name);
      const sides = [
        ['Chasqui', broker, mqttPortOf(broker)],
        ['Mosquitto', mosquitto, mosquittoPort],
      ] as const;
      // Both warm-ups come first. Otherwise the second broker would be measured with a better
      // optimized client.
      for (const [, , port] of sides) {
        await work(port, scale.seconds / 2);
      }
      for (const [side, measured, port] of sides) {
        rows.push(await measure(measured, `${name}, ${side}`, () => work(port, scale.seconds)));
      }
      findings.push({
        what: `${name}, against Mosquitto`,
        value: rows.at(-2)!.perSecond / rows.at(-1)!.perSecond,
        unit: '×',
        atLeast: 1,
      });
    }
    findings.push(...(await reconnectDevices(broker, scale, rows)));
    return { rows, findings, durability: broker.durability };
  },
};

/** Lets each device publish with QoS 1, one message at a time. */
async function publishFromAll(
  devices: readonly Socket[],
  packetOf: (device: number) => Buffer,
  seconds: number,
) {
  const end = performance.now() + seconds * 1000;
  let messages = 0;
  await times(devices.length, async (device) => {
    const socket = devices[device]!;
    const packet = packetOf(device);
    for (; performance.now() < end; messages++) {
      socket.write(packet);
      await once(socket, 'data');
    }
  });
  return { messages };
}

export const fleet: Benchmark = {
  name: 'fleet',
  asks: 'What do address grants cost when many devices publish?',
  async run(scale) {
    await using broker = await startBroker(scale, [{ listen }]);
    const { client } = broker;
    const userOf = (device: number) => `user${Math.floor(device / devicesPerUser)}`;
    for (let device = 0; device < scale.queues; device += devicesPerUser) {
      await client.users.register({ username: userOf(device), password });
    }
    const topics = { open: false, fleet: true };
    for (const [name, isPrivate] of Object.entries(topics)) {
      await client.topics.create({ name, private: isPrivate });
    }
    await client.grants.put('*', 'fleet/%u/#', ['publish']);
    const devices: Socket[] = [];
    while (devices.length < scale.queues) {
      const options = { username: userOf(devices.length) };
      devices.push(
        ...(await times(devicesPerUser, () => openSocket(mqttPortOf(broker), undefined, options))),
      );
    }
    const publishTo = (topic: string) => () =>
      publishFromAll(
        devices,
        (device) => publishPacket(`${topic}/${userOf(device)}/${device}`, 1, 1),
        scale.seconds,
      );
    const rows: Row[] = [];
    for (const topic of Object.keys(topics)) {
      await publishTo(topic)();
    }
    for (let round = 0; round < scale.peerRounds; round++) {
      rows.push(await measure(broker, 'to a public topic', publishTo('open')));
      rows.push(await measure(broker, 'to a private topic, by fleet/%u/#', publishTo('fleet')));
    }
    for (const socket of devices) {
      socket.destroy();
    }
    // MQTT 3 also acknowledges a refused message.
    if ((await client.topic('fleet').info()).accepted === 0) {
      throw new Error('The grant did not work.');
    }
    const total = (side: number) =>
      sumOf(rows.map((row, at) => (at % 2 === side ? row.perSecond : 0)));
    const what = `${devices.length} devices with an address grant, against none`;
    return {
      rows,
      findings: [{ what, value: total(1) / total(0), unit: '×', atLeast: 0.9 }],
      durability: broker.durability,
    };
  },
};
