import type { AddressInfo } from 'node:net';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type BrokerEdge,
  password,
  withBrokerEdge,
} from '../../../test/rig/http/with-broker-edge.ts';
import { jsonText, onOneLine } from '../../../test/rig/samples/json-text-arbitrary.ts';

const texts = await fc.sample(jsonText, { numRuns: 200 });
const bodyOf = (space: string) =>
  `{"messages":[${texts.map((text) => `{"payload":${space}${text}${space},"key":"k"}`).join()}]}`;

/** Reads an event stream until it has `count` events. */
async function readEvents({ app, call }: BrokerEdge, path: string, count: number): Promise<string> {
  const session = await call('POST', '/v1/sessions', { json: { username: 'ana', password } });
  await app.listen({ host: '127.0.0.1', port: 0 });
  const { port } = app.server.address() as AddressInfo;
  const headers = { authorization: `Bearer ${session.body.accessToken}` };
  const { body } = await fetch(`http://127.0.0.1:${port}${path}`, { headers });
  let text = '';
  for await (const piece of body!.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (text.split('\n\n').length > count + 1) {
      break;
    }
  }
  return text;
}

test('any JSON text comes out of REST as it went in', () =>
  withBrokerEdge(async ({ as }) => {
    const ana = await as('ana');
    await ana('POST', '/v1/queues', { json: { name: 'q' } });
    await ana('POST', '/v1/topics', { json: { name: 't' } });
    for (const path of ['queues/q', 'topics/t']) {
      const { status } = await ana('POST', `/v1/${path}/messages`, { raw: bodyOf('\n ') });
      assert.is(status, 201);
    }
    const browsed = await ana('GET', '/v1/queues/q/messages');
    const read = await ana('GET', '/v1/topics/t/messages');
    const received = await ana('POST', '/v1/queues/q/receive', { json: { max: 200 } });
    const status = await ana('GET', `/v1/messages/${received.body.messages[0].id}`);
    assert.ok(status.text.includes(`"payload":${texts[0]},"uuid"`), texts[0]);
    for (const [index, text] of texts.entries()) {
      assert.ok(received.text.includes(`"payload":${text},"lease"`), text);
      if (index < browsed.body.messages.length) {
        assert.ok(browsed.text.includes(`"payload":${text},"state"`), text);
      }
      if (index < read.body.messages.length) {
        assert.ok(read.text.includes(`"payload":${text},"offset"`), text);
      }
    }
  }));

test('an event stream puts any JSON text on one line and changes nothing else', () =>
  withBrokerEdge(async (edge) => {
    const ana = await edge.as('ana');
    await ana('POST', '/v1/queues', { json: { name: 'q' } });
    await ana('POST', '/v1/queues/q/messages', { raw: bodyOf('') });
    const events = await readEvents(edge, `/v1/queues/q/events?max=${texts.length}`, texts.length);
    const lines = events.split('\n').filter((line) => line.startsWith('data: '));
    for (const [index, text] of texts.entries()) {
      assert.ok(lines[index]?.includes(`"payload":${onOneLine(text)},"lease"`), text);
    }
  }));

test('text comes as text where that is asked for, and as base64 otherwise', () =>
  withBrokerEdge(async (edge) => {
    const ana = await edge.as('ana');
    await ana('POST', '/v1/queues', { json: { name: 'q' } });
    await ana('POST', '/v1/topics', { json: { name: 't' } });
    const opened = await ana('GET', '/v1/feed?queue=q');
    const bytes = [Buffer.from('Grüße\n"\u2028'), Buffer.from([0xff]), Buffer.from('{"n":1}')];
    const types = ['text/plain', 'image/png', 'application/json'];
    const messages = bytes.map((one, n) => ({
      payloadBase64: one.toString('base64'),
      contentType: types[n],
    }));
    const { body: sent } = await ana('POST', '/v1/queues/q/messages', { json: { messages } });
    await ana('POST', '/v1/topics/t/messages', { json: { messages } });
    const expected = [
      ['payloadText', bytes[0]!.toString()],
      ['payloadBase64', '/w=='],
      ['payload', { n: 1 }],
    ];
    const fieldsOf = (message: object) =>
      Object.entries(message).find(([name]) => name.startsWith('payload'));
    const cursor = encodeURIComponent(opened.body.cursor);
    const responses = [
      await ana('GET', '/v1/queues/q/messages?payloadText=true'),
      await ana('GET', '/v1/topics/t/messages?payloadText=true'),
      await ana('GET', `/v1/feed?queue=q&payloadText=true&cursor=${cursor}`),
      await ana('POST', '/v1/queues/q/receive', { json: { max: 3, payloadText: true } }),
    ];
    for (const { body } of responses) {
      assert.equal(body.messages.map(fieldsOf), expected);
    }
    const status = await ana('GET', `/v1/messages/${sent.results[0].id}?payloadText=true`);
    assert.equal(fieldsOf(status.body), expected[0]);
    const plain = await ana('GET', '/v1/topics/t/messages');
    assert.equal(fieldsOf(plain.body.messages[0]), ['payloadBase64', bytes[0]!.toString('base64')]);
    await ana('POST', '/v1/queues/q/messages', { json: { messages } });
    const events = await readEvents(edge, '/v1/queues/q/events?payloadText=true', 1);
    assert.match(events, /"payloadText":"Grüße\\n\\"/u);
  }));

test.run();
