import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { extname, join } from 'node:path';
import { queuePaths, userPaths } from '../../proto/http/paths.ts';
import { costlyBodies, ordinaryBody } from '../test/attacks/costly-bodies.ts';
import { type BenchBroker, queue, startBroker } from './bench-broker.ts';
import { median } from './measure.ts';
import type { Finding, Question } from './question.ts';

const program = join(import.meta.dirname, `../../tui/main${extname(import.meta.filename)}`);
const slowClients = 160;

async function medianMs(times: number, work: () => unknown): Promise<number> {
  const durations: number[] = [];
  while (durations.length < times) {
    const since = performance.now();
    await work();
    durations.push(performance.now() - since);
  }
  return median(durations);
}

async function call({ url, token }: BenchBroker, path: string, body?: string): Promise<void> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  await (
    await fetch(url + path, body === undefined ? { headers } : { method: 'POST', headers, body })
  ).text();
}

async function commandStart(): Promise<Finding> {
  const startMs = (...args: string[]) => medianMs(9, () => execFileSync(process.execPath, args));
  const value = (await startMs(program, '--version')) / (await startMs('-e', '0'));
  return { what: 'chasqui --version : a Node that does nothing', value, unit: '×', atMost: 3 };
}

async function bodies(node: BenchBroker): Promise<Finding[]> {
  const sendMs = (body: string) => medianMs(5, () => call(node, queuePaths.messages(queue), body));
  const usual = await sendMs(ordinaryBody);
  const findings: Finding[] = [];
  for (const [name, body] of Object.entries(costlyBodies)) {
    findings.push({
      what: `${name} : an ordinary body`,
      value: (await sendMs(body)) / usual,
      unit: '×',
      atMost: 15,
    });
  }
  return findings;
}

async function besideSlowClients(node: BenchBroker): Promise<Finding> {
  const callMs = () => medianMs(51, () => call(node, userPaths.me));
  const usual = await callMs();
  const { hostname, port } = new URL(node.url);
  const head = `POST ${queuePaths.messages(queue)} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${node.token}\r\n`;
  const unfinished = [
    head,
    `${head}Content-Type: application/json\r\nContent-Length: 1000\r\n\r\n `,
  ];
  const sockets = Array.from({ length: slowClients }, () =>
    connect(Number(port), hostname).on('error', () => {}),
  );
  for (const [index, socket] of sockets.entries()) {
    socket.write(unfinished[index % 2]!);
  }
  const value = (await callMs()) / usual;
  for (const socket of sockets) {
    socket.destroy();
  }
  return {
    what: `a call beside ${slowClients} unfinished requests : alone`,
    value,
    unit: '×',
    atMost: 10,
  };
}

export const costs: Question = {
  name: 'costs',
  asks: 'The time of a command start, of bodies that are hard to parse, and of a call beside slow clients',
  async answer(scale) {
    const start = await commandStart();
    await using node = await startBroker(scale);
    const findings = [start, ...(await bodies(node)), await besideSlowClients(node)];
    return { rows: [], findings, durability: node.durability };
  },
};
