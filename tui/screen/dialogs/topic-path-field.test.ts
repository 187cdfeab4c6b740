import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';
import { topicPathField } from './topic-path-field.ts';

const given = (client: Chasqui) => client.topics.create({ name: 'notes', private: true });
const addressesIn = async ({ topics }: Chasqui, topic: string) =>
  (await topics.read(topic)).messages.map(({ address }) => address);

test('a suggested address is unchanged until the user edits its path', () => {
  for (const address of ['a', 'a/b', 'a/', 'a//b', 'a/a/b', '@mqtt//a', '@mqtt/küche/a']) {
    const { complete, initial } = topicPathField('address', address);
    assert.is(complete(initial), address);
  }
});

test('the forms for publishing and subscribing stay in the topic of their title', () =>
  withScreen({ view: 'topics', given }, async (ui, client) => {
    for (const path of ['/ana', 'ana', ' /ana ', '@mqtt//ana', '']) {
      assert.match(await ui.press(`px<up>${path}`), /Publish to notes.*Path +┃ notes/s);
      await ui.press('<enter>');
    }
    assert.equal(await addressesIn(client, 'notes'), [
      'notes/ana',
      'notes/ana',
      'notes/ana',
      'notes/@mqtt//ana',
      'notes',
    ]);

    assert.match(await ui.press('Smine<tab>/ana/#'), /Subscribe to notes.*┃ notes\/ana\/#/s);
    await ui.press('<enter>');
    assert.is((await client.subscriptions.info('mine')).filter, 'notes/ana/#');
  }));

test("the form of @mqtt refuses a name of another topic, and gets no other topic's draft", () =>
  withScreen({ view: 'topics', given }, async (ui, client) => {
    await ui.press('psecret<escape>');
    await client.topic('@mqtt').publish('/first', { payload: 1 });
    await ui.press('<ctrl-r>');
    assert.not.match(await ui.press('gp'), 'secret');

    assert.match(await ui.press('x<enter>'), 'Path is missing');
    assert.match(await ui.press('notes/ana<enter>'), 'notes/ana belongs to the topic notes.');
    assert.match(await ui.press('<home>/<enter>'), /Published \S+ to @mqtt\/\/notes\/ana/);
    assert.equal(await addressesIn(client, 'notes'), []);
  }));

test.run();
