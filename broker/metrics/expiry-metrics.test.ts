import { X509Certificate } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../tui/client/client.ts';
import { makeDevCertificates } from '../admin/dev-certificates.ts';
import { startNode } from '../main.ts';
import { metricsPage } from '../test/rig/http/metrics-page.ts';
import { withTemporaryDirectory } from '../test/rig/temporary-directory.ts';
import { registerUser } from '../test/rig/test-users.ts';
import { testNodeSettings, withNode } from '../test/rig/with-node.ts';

const dayMs = 24 * 3_600_000;
const webhookSecret = `whsec_${Buffer.alloc(32, 1).toString('base64')}`;

/** Reads the series of an expiry metric, as a map from the use to the end in ms. */
async function endsOf(
  caller: { readonly address: string; readonly token: string },
  kind: 'certificate' | 'token',
): Promise<Record<string, number>> {
  assert.not.match(await metricsPage({ address: caller.address }), /secret-|expir(?:y|ing)/);
  const page = await metricsPage(caller);
  assert.not.match(page, 'secret-token');
  const series = page.matchAll(
    new RegExp(`^chasqui_${kind}_expiry_time_seconds{use="(.+)"} (\\d+)$`, 'gm'),
  );
  return Object.fromEntries([...series].map(([, use, seconds]) => [use, Number(seconds) * 1_000]));
}

/** The texts of the events that a stopped node has saved. */
function eventsOf(data: string, wanted: string): string[] {
  const events: { code: string; text: string }[] = JSON.parse(
    readFileSync(join(data, 'events.json'), 'utf8'),
  );
  return events.filter(({ code }) => code === wanted).map(({ text }) => text);
}

test('each certificate file shows its earliest end, a near end is an event, and only a loaded renewal counts', () =>
  withTemporaryDirectory(async (data) => {
    const make = (name: string, daysAgo: number) => {
      const directory = join(data, name);
      const made = makeDevCertificates({
        directory,
        nodes: ['n1'],
        devices: ['d'],
        now: Date.now() - daysAgo * dayMs,
      });
      return { ...made.nodes.get('n1')!, ca: made.ca, deviceCa: made.deviceCa! };
    };
    const endOf = (file: string) => new X509Certificate(readFileSync(file)).validToDate.getTime();
    const old = make('old', 350);
    const renewed = make('renewed', 0);
    const oldEnd = endOf(old.cert);
    appendFileSync(renewed.deviceCa, `\n${readFileSync(old.deviceCa)}`);
    const listen = ['http', 'https', 'mqtts', 'sqss'].map((scheme) => `${scheme}://127.0.0.1:0`);
    const node = await startNode(
      testNodeSettings(data, { listen, tls: old, mqttClientCa: renewed.deviceCa }),
    );
    try {
      const address = node.addresses[0]!;
      const token = await registerUser(address);
      const ends = () => endsOf({ address, token }, 'certificate');
      const authorities = { 'tls-ca': endOf(old.ca), 'mqtt-client-ca': endOf(old.deviceCa) };
      assert.equal(await ends(), { 'tls-cert': oldEnd, ...authorities });
      for (const part of ['cert', 'key'] as const) {
        writeFileSync(old[part], readFileSync(renewed[part]));
        node.renewCertificates();
        assert.is((await ends())['tls-cert'], part === 'cert' ? oldEnd : endOf(renewed.cert));
      }
    } finally {
      await node.close();
    }
    const events = eventsOf(data, 'certificate_expires').filter((text) => text.includes(old.cert));
    assert.is(events.length, 1);
    assert.match(
      events[0]!,
      `in ${old.cert} is valid only until ${new Date(oldEnd).toISOString()}.`,
    );
  }));

test('the token of a webhook, a schedule and --dead-to shows its end without any name, and is an event', () =>
  withNode({ webhookAllow: ['127.0.0.1'] }, async ({ address, token: login, data, running }) => {
    await using user = await connect({ nodes: address, token: login });
    const wanted = { name: 'secret-token', pattern: '*', lifetimeMs: 20 * dayMs };
    const { token, expiresAt } = await user.tokens.create({
      ...wanted,
      rights: ['admin', 'publish', 'consume'],
    });
    await user.queues.create({ name: 'secret-a', private: true, webhook: address, webhookSecret });
    await user.queues.create({ name: 'secret-b', private: true });
    assert.equal(await endsOf({ address, token: login }, 'token'), {});
    await using program = await connect({ nodes: address, token });
    await program.queues.update('secret-a', { webhook: `${address}/other`, deadTo: 'secret-b' });
    await program.schedules.create('secret-c', {
      queue: 'secret-b',
      everyMs: dayMs,
      message: { payload: 1 },
    });
    const end = new Date(expiresAt).getTime();
    assert.equal(await endsOf({ address, token: login }, 'token'), {
      webhook: end,
      dead_to: end,
      schedule: end,
      client: end,
    });
    const short = await user.tokens.create({
      ...wanted,
      name: 'secret-short',
      lifetimeMs: dayMs / 2,
      rights: ['admin', 'publish'],
    });
    await using job = await connect({ nodes: address, token: short.token });
    await job.schedules.create('secret-d', {
      queue: 'secret-b',
      everyMs: dayMs,
      message: { payload: 1 },
    });
    await running.close();
    await (await startNode(testNodeSettings(data))).close();
    assert.match(
      eventsOf(data, 'token_expires')[0]!,
      /The token secret-short of \w+ is valid only until .* secret-. depends on it/,
    );
  }));

test.run();
