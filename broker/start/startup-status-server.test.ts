import { pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StartupStatusServer } from './startup-status-server.ts';

test('a starting node gives the newest reason that still holds', () => {
  const settings = { listen: [], insecure: false, now: () => 0 };
  const server = new StartupStatusServer(settings, pino({ enabled: false }));
  let ofCluster: string | undefined = 'A recovery runs.';
  let ofDatabase: string | undefined = 'The database is down.';
  server.show(() => ofCluster);
  server.show(() => ofDatabase);
  assert.is(server.sentence(), 'The database is down.');

  ofDatabase = undefined;
  assert.is(server.sentence(), 'A recovery runs.');

  ofCluster = undefined;
  assert.is(server.sentence(), 'The node is starting.');
});

test.run();
