import { pino } from 'pino';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TestClock, withRuntime } from '../runtime/test/with-runtime.ts';
import { AddressGuard } from '../webhook-security/address-guard.ts';
import { PusherSupervisor } from './pusher-supervisor.ts';

const ana = { user: 'ana', admin: false };

class CountingClock extends TestClock {
  startedTimers = 0;

  override every(intervalMs: number, callback: () => void): () => void {
    this.startedTimers += 1;
    return super.every(intervalMs, callback);
  }
}

test('without webhooks, only a change of the catalog starts the timer', () =>
  withRuntime(async ({ runtime, router }) => {
    await router.createQueue(ana, 'q', {});
    const clock = new CountingClock();
    const parts = { runtime, router, clock, guard: new AddressGuard([]) };
    const supervisor = new PusherSupervisor({ ...parts, log: pino({ level: 'silent' }) });
    clock.tick(100);

    const content = { payload: Buffer.from('a'), contentType: 'text/plain', headers: [], key: '' };
    await router.send(ana, [{ queue: 'q', ...content, dueAt: 0, sequence: undefined }]);
    assert.is(clock.startedTimers, 1);

    await router.createQueue(ana, 'another', {});
    assert.is(clock.startedTimers, 2);
    await supervisor.close();
  }));

test.run();
