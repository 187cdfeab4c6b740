import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../../client/client.ts';
import { orderProto, samples } from '../../payloads/test/samples.ts';
import { withScreen } from '../test/with-screen.ts';
import { DecodingCache } from './decoding-cache.ts';
import type { ShownMessage } from './message-model.ts';
import { hasFields, isBinary } from './payload-rendering.ts';
import { givenDeadLetters, givenQueue, readyAndDead } from './test/queue-fixtures.ts';

const cborReading = { payload: samples.cborReading, contentType: 'application/cbor' };

test('a decoded payload has columns, a label and a tree, and v shows its bytes', () =>
  withScreen({ given: (client) => givenQueue(client, [cborReading]) }, async (ui) => {
    await ui.until(/format +room +celsius.*CBOR +hall +21\.5/s);
    await ui.press('1<enter><enter>');
    await ui.until(/shown decoded.*decoded from CBOR.*"room": "hall"/s);

    await ui.press('v');
    await ui.until(/shown as bytes.*00000000 {2}a2 64/s);
    await ui.press('E');
    await ui.until(/A binary payload cannot be edited/);
    await ui.press('y');
    await ui.until(/Copied/);
    assert.equal(ui.copied, [samples.cborReading.toString()]);
  }));

async function givenUntyped(client: Chasqui): Promise<void> {
  await givenQueue(client, [{ payload: samples.order }, { payload: samples.emptyOrder }]);
  await client.queues.create({ name: 'others' });
  await client.queue('others').send({ payload: samples.emptyOrder });
}

test('a chosen format holds for all messages of its queue in every view, and for no other queue', () =>
  withScreen({ given: givenUntyped }, async (ui) => {
    await ui.press(`1<enter>B<tab>${orderProto}<enter>`);
    await ui.until(/Several messages fit/);
    await ui.press('Order<enter>');
    await ui.until(/customer Bob.*"order_id": 18446744073709551615/s);

    await ui.press('0');
    await ui.until(/orders +order_id 0/);
    await ui.until(/others +12 03 42/);
  }));

test('a search on a decoded field says that it cannot work, and selects nothing to change', () =>
  withScreen({ given: (client) => givenDeadLetters(client, [cborReading]) }, async (ui, client) => {
    await ui.press('1D');
    await ui.until(/CBOR +hall/);
    await ui.press('<=');
    await ui.until(/cannot see decoded fields\. Search by key/);
    await ui.press('/room:hall<enter>');
    await ui.until(/No dead letter matches.*cannot see decoded fields/s);

    await ui.press('/!room:hall<enter>');
    await ui.until(/!json\.room:hall/);
    await ui.press('<ctrl-x>');
    await ui.until(/0 of 1 dead letter match\..*Could not examine 1 message/s);
    assert.equal(await readyAndDead(client), [0, 1]);
  }));

async function givenDevices(client: Chasqui): Promise<void> {
  await client.topics.create({ name: 'home' });
  await client.topic('home').publish('a', cborReading);
  await client.topic('home').publish('b', { payload: samples.msgpackReading });
  await client.topic('home').publish('c', { payload: samples.msgpackReading });
}

test('the address tree decodes by the content type, and by a format chosen for the topic', () =>
  withScreen({ given: givenDevices }, async (ui) => {
    await ui.press('8');
    await ui.until(/a +room hall · celsius 21\.5 +CBOR.* b +82 a4/s);
    await ui.press('GB<right><enter>');
    await ui.until(/b +room hall · celsius 21\.5 +MessagePack/);
    await ui.press('v');
    await ui.until(/00000000 {2}82 a4/);
  }));

/** Builds messages for a screen without a node. */
function messagesOn(steadyNow: () => number) {
  const decodingCache = new DecodingCache({
    options: {} as never,
    read: () => ({ value: undefined }),
    steadyNow,
  });
  return (id: string, bytes: Buffer) =>
    ({ id, bytes, decodings: decodingCache, contentType: 'application/cbor' }) as ShownMessage;
}

test('rows wait for a later frame once the time of this one is used', async () => {
  let now = 0;
  const message = messagesOn(() => (now += 60));
  const rows = ['1', '2', '3'].map((id) => message(id, samples.cborReading));

  assert.equal(rows.map(hasFields), [true, true, false]);
  await waitUntil('all rows are decoded', () => rows.every(hasFields));
});

test('a decoded payload counts as binary even if its bytes look like text', () => {
  assert.ok(isBinary(messagesOn(() => 0)('1', Buffer.from('chey'))));
});

test.run();
