import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PeerNotes } from './peer-notes.ts';

test('a new peer is asked until it has an address, and the address outlasts the connection', async () => {
  const addresses = ['', 'http://n2:7470', 'never asked for'];
  const advertised = 'http://n2.example.com';
  const about = { advertised, version: '1', startedAt: 0, freeBytes: undefined, led: [] };
  const notes = new PeerNotes({
    describe: async () => ({ address: addresses.shift()!, ...about }),
  });
  notes.connected('n2');
  for (const now of [0, 10, 1_000, 2_000]) {
    notes.tick(now);
    await new Promise(setImmediate);
  }
  notes.disconnected('n2');
  assert.equal([...notes.addresses], [['n2', { address: 'http://n2:7470', advertised }]]);
});

test('a peer that connects again no longer counts as stopped', () => {
  const notes = new PeerNotes({ describe: async () => undefined });
  notes.stopped.add('n2');
  notes.connected('n2');
  assert.is(notes.stopped.size, 0);
});

test.run();
