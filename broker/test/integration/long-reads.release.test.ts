// Searches through the messages that cost the most, on nodes with a heap of 256 MB.
import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { withCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { requestWithRetries } from '../rig/http/request-with-retries.ts';
import { watchLoad } from '../rig/load-watch.ts';
import { lacksLinux, missingPackage, testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';

process.env.NODE_OPTIONS = '--max-old-space-size=256';

const test = testUnless(
  lacksLinux('the CPU time of a process') ?? missingPackage(...zookeeperPackages),
);

const filled = (part: string, bytes = limits.payloadBytesMax - 20): string =>
  part.repeat(bytes / part.length);
const longList = `{"s":[${filled('0,')}5]}`;

/** Sixteen terms that all must be tested, of which only the last can miss. */
const sixteenTerms = (last: string): string =>
  encodeURIComponent(
    [
      ...Array.from({ length: limits.searchTermsMax - 1 }, (_, n) => `!json.s:${n + 10}`),
      last,
    ].join(' '),
  );

/** Makes a call, and repeats it while a busy machine leaves a cluster without a leader. */
async function call(address: string, token: string, path: string, body?: object) {
  const ask = () => requestWithRetries(body ? 'POST' : 'GET', `${address}/v1${path}`, body, token);
  let response = await ask();
  while (response.status === 503) {
    response = await ask();
  }
  assert.ok(response.status < 300 || response.status === 409, JSON.stringify(response.body));
  return response.body;
}

async function fillQueue(
  address: string,
  token: string,
  name: string,
  payloads: readonly string[],
): Promise<void> {
  await call(address, token, '/queues', { name });
  const messages = payloads.map((text) => ({
    payloadBase64: Buffer.from(text).toString('base64'),
  }));
  await call(address, token, `/queues/${name}/messages`, { messages });
}

test('a search tests the whole of any payload, and the node responds to others meanwhile', () =>
  withNodeProcess({}, async (node) => {
    const { address, token } = node;
    const cases = [
      { payloads: [longList], search: 'json.s:5' },
      { payloads: [`{"s":[${filled('{},')}5]}`], search: 'exact.json.s.*:4..6' },
      { payloads: [`{"s":"${filled('\\"')}end"}`], search: sixteenTerms('END') },
      {
        payloads: [Buffer.from(`{"s":[${filled('{},', 3_000_000)}"needle"]}`).toString('base64')],
        search: 'needle',
      },
      {
        payloads: [...Array(99).fill(`{"s":[${filled('0,', 3_072)}0]}`), '{"s":[5]}'],
        search: sixteenTerms('json.s:5'),
      },
    ];
    for (const [index, { payloads, search }] of cases.entries()) {
      await fillQueue(address, token, `q${index}`, payloads);
      const load = await watchLoad(node, async () => {
        const page = await call(address, token, `/queues/q${index}/messages?search=${search}`);
        assert.is(page.messages.length, 1, search);
      });
      if (process.env.SHOW_LOAD) {
        console.log(index, JSON.stringify(load));
      }
      // The time also covers the time slices that pass while a busy machine delays the probe.
      assert.ok(
        load.healthCpuMs < 300 && load.peakMb < 500,
        `case ${index}: ${JSON.stringify(load)}`,
      );
    }
  }));

const cpuMsOf = ({ pid }: NodeProcess): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10) / 1e6;

test('a search stops when its client leaves, also if another node leads the queue', () =>
  withCluster(async (rig) => {
    const nodes = [...rig.nodes.values()];
    await fillQueue(nodes[0]!.address, rig.token, 'lists', [`{"s":[${filled('0,', 2_000_000)}5]}`]);
    const cpuMs = () => nodes.reduce((sum, node) => sum + cpuMsOf(node), 0);
    const search = (node: NodeProcess, terms: string, signal: AbortSignal | null = null) =>
      fetch(`${node.address}/v1/queues/lists/messages?search=${terms}`, {
        headers: { authorization: `Bearer ${rig.token}` },
        signal,
      });
    /**
     * The CPU time that the cluster uses until it has responded to a search of one term. Searches
     * share that time evenly.
     */
    const costOfOneTerm = async () => {
      const before = cpuMs();
      await (await search(nodes[0]!, 'json.s:7')).text();
      return cpuMs() - before;
    };
    const alone = await costOfOneTerm();

    const leaving = new AbortController();
    const before = cpuMs();
    const asked = [...nodes, ...nodes, ...nodes].map((node) =>
      search(node, sixteenTerms('json.s:7'), leaving.signal),
    );
    await waitUntil('the searches run', () => cpuMs() > before + 2 * alone, slowly);
    leaving.abort();
    await Promise.allSettled(asked);

    // Six searches that went on at the leader would make it seven times as much.
    const afterwards = await costOfOneTerm();
    assert.ok(afterwards < 3 * alone, `${afterwards} ms, and ${alone} ms before`);
  }));

test.run();
