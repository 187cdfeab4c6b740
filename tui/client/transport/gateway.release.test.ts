import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { type Ledger, withLedger } from '../test/with-ledger.ts';

/** A job whose delivery is lost comes again after its lease. */
const queueOf = (name: string) => ({ name, maxAttempts: 20, leaseMs: 2_000 });

async function throughFaults({ gateway, pass, outages }: Ledger): Promise<void> {
  gateway.delayMs = 15;
  await pass(10);
  gateway.cutEvery = 17;
  await pass(30, 20_000);
  gateway.cutEvery = Number.POSITIVE_INFINITY;
  gateway.delayMs = 0;

  const before = outages.length;
  gateway.ownResponse = { status: 404 };
  gateway.cut();
  const refused = pass(3);
  await waitUntil('the outage is reported', () => outages.length > before);
  gateway.ownResponse = undefined;
  await refused;
  assert.equal(
    outages.slice(before, before + 2).map(({ isOver }) => isOver),
    [false, true],
  );
}

/**
 * A poll's timeout is two minutes, and `pass` waits for one. So only the watch of the path can end
 * the silence.
 */
async function throughSilence({ gateway, pass }: Ledger): Promise<void> {
  gateway.goSilent();
  await pass(3);
}

test('every confirmed job runs behind a gateway that goes silent, drops messages, delays, cuts and responds with 404', () =>
  withNode({ store: 'memory:' }, async (node) => {
    await Promise.all([
      withLedger(node, { queue: queueOf('socket') }, async (ledger) => {
        await ledger.untilOnSocket();
        await throughSilence(ledger);
      }),
      withLedger(node, { queue: queueOf('dropping') }, async ({ gateway, pass, untilOnSocket }) => {
        await untilOnSocket();
        gateway.dropsMessages = true;
        await pass(20);
        assert.is(gateway.seen.upgrades, 2);
      }),
      withLedger(node, { queue: queueOf('rest'), transport: 'rest' }, async (ledger) => {
        await ledger.pass(3);
        await waitUntil(
          'the connection beside the poll is open',
          () => ledger.gateway.seen.probes > 0,
        );
        await throughSilence(ledger);
        await throughFaults(ledger);
      }),
      withLedger(node, { queue: queueOf('faults') }, async (ledger) => {
        await ledger.untilOnSocket();
        await throughFaults(ledger);
      }),
    ]);
  }));

test.run();
