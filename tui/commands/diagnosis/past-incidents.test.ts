import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ChasquiError, type Incident, type Reason, type WhyOptions } from '../../client/client.ts';
import { problem, type ScriptedRequest } from '../../client/test/scripted-node.ts';
import { withCluster } from '../../client/test/with-cluster.ts';
import { fetchVerdictWithComparison } from '../../operations/diagnosis/fetch-verdict-with-comparison.ts';
import { inTimeZone } from '../../screen/test/in-time-zone.ts';
import { incidentText } from '../../text/past-incident-text.ts';
import { runCommandLine } from '../test/with-commands.ts';

const flood: Incident = {
  kind: 'late',
  since: '2020-01-31T03:02:10Z',
  until: '2020-01-31T03:41:00Z',
  examinedAt: '2020-01-31T03:05:00Z',
  worstWaitMs: 360_000,
  sentence: 'Late by up to 6m.',
  summary: 'a flood with project \u001b[2J\n88213',
  facts: {},
  findings: [{ kind: 'flood', state: 'ready', of: 9, isSample: false, sentence: 'All\u202e do.' }],
};
const floodWords = 'from 2020-01-31 03:02 to 03:41, by up to 6m: a flood with project ␛[2J␊88213.';
const numbers = '0 ready, 0 leased, in 0/s, out 0/s.';
const keepsUp: Reason = {
  cause: 'keeping_up',
  severity: 'fine',
  since: null,
  facts: {},
  sentence: numbers,
};

type Run = (line: string, isTerminal?: boolean) => ReturnType<typeof runCommandLine>;

/** Runs commands in UTC, against a node that has only the routes for which `bodyOf` has a body. */
function withResponses(bodyOf: (path: string) => unknown, body: (run: Run) => Promise<void>) {
  const respond = ({ path }: ScriptedRequest) => {
    const found = bodyOf(path);
    return typeof found === 'string' ? problem(found as 'timed_out') : { body: found };
  };
  return withCluster(1, respond, async ({ nodes: [node] }) => {
    using _ = inTimeZone('UTC');
    const run: Run = (line, stdout = true) =>
      runCommandLine(`${line} --url ${node!.url} --token x`, { terminal: { stdout } });
    await body(run);
  });
}

test("an incident has the times of the user's zone, and the day unless it is today", () => {
  using _ = inTimeZone('Asia/Tokyo');
  const textOf = (since: string, until?: string) =>
    incidentText({ kind: 'failing', since, ...(until && { until }), facts: {} } as Incident);

  mock.timers.enable({ apis: ['Date'], now: Date.parse('2030-01-02T00:00:00Z') });
  const texts = [
    textOf('2030-01-01T18:02:00Z', '2030-01-01T18:41:00Z'),
    textOf('2030-01-01T18:02:00Z', '2030-01-01T18:02:40Z'),
    textOf('2030-01-01T14:50:00Z', '2030-01-01T15:20:00Z'),
    textOf('2030-01-01T14:50:00Z'),
  ];
  mock.timers.reset();

  assert.equal(texts, [
    'Failing from 03:02 to 03:41.',
    'Failing at 03:02.',
    'Failing from 2030-01-01 23:50 to 2030-01-02 00:20.',
    'Failing since 2030-01-01 23:50.',
  ]);
});

test('why mentions the last incident, escapes its values, and ends with 0', () =>
  withResponses(
    (path) => (path.includes('/why') ? [{ ...keepsUp, lastIncident: flood }] : 'route_not_found'),
    async (run) => {
      const { exitCode, out } = await run('queue why q');
      assert.equal([exitCode, out], [0, `${numbers}\n  It was late ${floodWords}\n`]);
    },
  ));

test('--past lists the incidents with their findings, for a subscription and for the broker', () => {
  const incident = { ...flood, group: { kind: 'subscription', name: 's' } };
  const ofBroker = { incidents: [incident], total: 3, missingPartitions: 1 };
  return withResponses(
    (path) => (path.startsWith('/v1/incidents') ? ofBroker : { incidents: [flood] }),
    async (run) => {
      const lines = `Late ${floodWords}\n  As seen at 2020-01-31 03:05:\n    All\ufffd do.\n`;
      assert.is((await run('sub why s --past')).out, lines);
      assert.equal((await run('sub why s --past', false)).rows, [flood]);

      const { exitCode, out, err } = await run('why --past');
      assert.equal([exitCode, out], [0, `sub s: ${lines}`]);
      assert.match(err, /2 more incidents.*1 partition did not respond/s);
      assert.is((await run('why s --past')).exitCode, 2);
    },
  );
});

test('a finding from a record has its age', () => {
  const examinedAt = new Date(Date.now() - 7_230_000).toISOString();
  const late = {
    ...keepsUp,
    cause: 'falling_behind',
    severity: 'warning',
    findings: flood.findings,
    examinedAt,
  };
  return withResponses(
    (path) => (path.includes('/why') ? [late] : 'route_not_found'),
    async (run) =>
      assert.match((await run('queue why q')).out, /do\.\n.*\n {2}This finding is 2h old\.\n/s),
  );
});

test('a comparison that times out falls back on the record of the present incident', async () => {
  const { until: _end, ...lasting } = flood;
  const groups = {
    incidents: async () => [lasting],
    why: async (_name: string, { recorded }: WhyOptions = {}) =>
      recorded ? [keepsUp] : Promise.reject(new ChasquiError('timed_out')),
  };
  assert.equal(await fetchVerdictWithComparison(groups, 'q', {}), [keepsUp]);
});

test('why --by-cause shows each recorded culprit, however many causes come before', () => {
  const { examinedAt } = flood;
  const findings = flood.findings!.map((finding) => ({ ...finding, search: 'key:a' }));
  const causes = Array.from({ length: 15 }, (_, n) => {
    const kind = n < 12 ? 'dead_letters' : 'falling_behind';
    const severity = n < 12 ? 'failure' : 'warning';
    const group = { kind: 'queue', name: `q${n}`, problem: kind, severity, sentence: '' };
    const affected = [n < 12 ? group : { ...group, examinedAt }];
    const words = { title: kind, advice: '', facts: {} };
    return { ...words, id: `${n}`, kind, severity, queues: 1, subscriptions: 0, affected };
  });

  const bodyOf = (path: string) => {
    if (path.startsWith('/v1/why')) {
      return { causes, total: causes.length, sampled: 0, missingPartitions: 0 };
    }
    const late = { ...keepsUp, cause: 'falling_behind', severity: 'warning', examinedAt, findings };
    return path.includes('/why') ? [late] : 'route_not_found';
  };
  return withResponses(bodyOf, async (run) => {
    const { out, err } = await run('why --by-cause');
    assert.is(out.match(/ do\.\n/g)?.length, 3, out + err);
  });
});

test.run();
