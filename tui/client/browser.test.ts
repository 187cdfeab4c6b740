import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readImports, withoutComments } from '../../broker/test/lint/read-imports.ts';
import { freePorts } from '../../broker/test/rig/network/free-ports.ts';
import { ChasquiError, connect } from './browser.ts';
import { rejection } from './test/rejection.ts';
import { withNode, withNodeAndClient } from './test/with-node.ts';

test('the browser entry loads only our own files, and uses nothing of Node.js', () => {
  const files = new Set([new URL('./browser.js', import.meta.url).href]);
  const offences: string[] = [];
  for (const file of files) {
    const code = withoutComments(readFileSync(new URL(file), 'utf8'));
    for (const { specifier } of readImports(code)) {
      if (specifier.startsWith('.')) {
        files.add(new URL(specifier, file).href);
      } else {
        offences.push(`${file} imports ${specifier}`);
      }
    }
    // Use these through `globalThis`, with a way to do without. proto/shared/bytes.ts replaces
    // Buffer.
    for (const [use] of code.matchAll(
      /(?<![\w.])(?:Buffer\b|process\.\w+|(?:set|clear)Immediate\b)|\.unref\(/g,
    )) {
      offences.push(`${file} uses ${use}`);
    }
  }
  assert.equal(offences, []);
  assert.ok([...files].some((file) => file.endsWith('/send-lane.js')));
});

test('over fetch a producer and a worker exchange JSON and bytes, also across a restart', () =>
  withNode(
    async ({ url, adminToken, restart }) => {
      await using chasqui = await connect({ nodes: url, refreshToken: adminToken });
      await chasqui.queues.create({ name: 'q' });
      const queue = chasqui.queue('q');
      await queue.send({ payload: { ñ: 1 } });
      await Promise.all([restart(), queue.send({ payload: new Uint8Array([104, 105]) })]);
      const done = new AbortController();
      const texts: string[] = [];
      await queue.work((message) => texts.push(message.text()) === 2 && done.abort(), {
        signal: done.signal,
      });
      assert.equal(texts, ['{"ñ":1}', 'hi']);
      assert.is((await queue.info()).counts.acked, 2);
    },
    (directory) => `sqlite:${directory}/chasqui.db`,
  ));

test('a token function is called once for many calls, and again when its token has ended', () =>
  withNodeAndClient(async (admin, { url }) => {
    const ids: string[] = [];
    const token = async () => {
      const made = await admin.tokens.create({ name: 'page', rights: ['watch'] });
      ids.push(made.id);
      return made.token;
    };
    await using chasqui = await connect({ nodes: url, token });
    await Promise.all([chasqui.stats(), chasqui.stats()]);
    assert.is(ids.length, 1);
    await admin.tokens.remove(ids[0]!);
    await chasqui.stats();
    assert.is(ids.length, 2);
  }));

test('a feed outlasts a failing token function, and ends when the function throws a ChasquiError', () =>
  withNodeAndClient(async (admin, { url }) => {
    await admin.queues.create({ name: 'q' });
    const failures = [
      new TypeError('Failed to fetch'),
      new ChasquiError('unauthenticated', { detail: 'Signed out.' }),
    ];
    await using chasqui = await connect({
      nodes: url,
      token: () => Promise.reject(failures.shift()),
    });
    assert.is((await rejection(chasqui.queue('q').feed().next())).message, 'Signed out.');
  }));

test('in a page a long wait is split into short polls, so that other tabs get a connection', async () => {
  const waits: (string | null)[] = [];
  const fetch = async (url: string) => {
    waits.push(new URL(url).searchParams.get('waitMs'));
    return Response.json({ cursor: 'changed' });
  };
  for (const isPage of [false, true]) {
    if (isPage) {
      Object.assign(globalThis, { document: {} });
    }
    await using chasqui = await connect({ nodes: 'http://a.invalid', fetch });
    Reflect.deleteProperty(globalThis, 'document');
    await chasqui.stats({ cursor: 'old', waitMs: 30_000 });
  }
  assert.equal(waits, ['30000', '2000']);
});

test('errors over fetch have the codes of the Node.js client', async () => {
  assert.is((await rejection(connect({} as never))).code, 'invalid_request');
  await using chasqui = await connect({
    nodes: `http://127.0.0.1:${(await freePorts(1))[0]}`,
    token: 't',
  });
  assert.is((await rejection(chasqui.stats({}, { requestId: 'a\nb' }))).code, 'invalid_request');
  const stop = new AbortController();
  const errors: ChasquiError[] = [];
  const onRetry = ({ error }: { error: ChasquiError }) => errors.push(error) && stop.abort();
  await using watched = await connect({ nodes: chasqui.nodes, onRetry });
  await watched.ready({ signal: stop.signal }).catch(() => {});
  assert.is(errors[0]?.code, 'unreachable');
  assert.match(errors[0]!.message, 'connection refused');
});

test.run();
