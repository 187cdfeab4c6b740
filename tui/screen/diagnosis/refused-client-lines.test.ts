import { mock } from 'node:test';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RefusedProgramTracker } from '../../../broker/router/diagnosis/refused-program-tracker.ts';
import { MqttClientService } from '../../../broker/router/mqtt/client-service.ts';
import type { ClientSymptom } from '../../../proto/shared/diagnosis/client-causes.ts';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';

const refused: ClientSymptom = {
  cause: 'permission_refused',
  user: 'ana',
  client: 'key',
  count: 9,
  ageMs: 0,
  problem: 'It is refused \u001b[2J.',
  program: { protocol: 'REST', target: { kind: 'queue', name: 'orders' }, permission: 'consume' },
};

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'orders' });
  await client.queue('orders').send({ payload: 1 });
  await client.queues.pause('orders');
  mock.method(MqttClientService.prototype, 'symptoms', () => [refused]);
  mock.method(RefusedProgramTracker.prototype, 'about', () => [refused]);
}

test.after.each(() => mock.restoreAll());

test("a refused program is on the home screen, and below its queue's verdict", () =>
  withScreen({ given }, async (ui) => {
    await ui.resize(80, 24);
    assert.match(await ui.press('<end>'), /Programs lack.*refused ␛\[2J \(9 attempts.*grant add/s);
    assert.match(await ui.press('<enter>'), '[5 users]');
    assert.match(await ui.press('1'), /Paused.*! It is refused/s);
  }));

test('a queue without a cause shows its refused programs too', () =>
  withScreen({ given, view: 'queues' }, async (ui, client) => {
    await client.queues.purge('orders');
    await client.queues.resume('orders');
    await ui.until(/0 ready, 0 leased.*! It is refused.*grant add/s);
  }));

test.run();
