import { startBroker } from './bench-broker.ts';
import type { Benchmark } from './harness/benchmark.ts';
import { commandFindings } from './interfaces/command-findings.ts';
import { feedFindings } from './interfaces/feed-findings.ts';
import { listen, protocolTable } from './interfaces/protocol-rows.ts';

const remarks = [
  "Payloads are JSON documents of many small values. CPU ms: the broker's CPU time for one message. In parentheses: the ratio to the SDK.",
  'Eight consumers receive ten messages at a time. Over MQTT, one persistent session resumes at QoS 1. RabbitMQ needs rabbitmq-server in PATH.',
];

export const interfaces: Benchmark = {
  name: 'interfaces',
  asks: 'REST, SQS and MQTT beside the SDK, single commands, and the terminal UI under a busy feed, with small and large messages',
  async run(scale) {
    await using broker = await startBroker(scale, [{ listen }]);
    const table = await protocolTable(broker, scale);
    const findings = [
      ...(await feedFindings(broker, scale)),
      ...(await commandFindings(broker, scale)),
    ];
    return { rows: [], findings, table, remarks, durability: broker.durability };
  },
};
