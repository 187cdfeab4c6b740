import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { replicaSettings } from '../core/cluster/replica/replica-settings.ts';
import { peerSettings } from '../peers/peer-settings.ts';
import { failureTimers, timerFactorVariable } from './failure-detection-timers.ts';

test('a factor lengthens the wait for a silent peer, and not the interval between heartbeats', () => {
  const { peer, replica } = failureTimers({ [timerFactorVariable]: '4' });

  assert.equal([peer.heartbeatMs, peer.missedHeartbeatsMax], [300, 20]);
  assert.equal([replica.heartbeatMs, replica.suspectMs, replica.stuckMs], [300, 6_000, 24_000]);
});

test('without a whole factor above 1, a node has the usual timers', () => {
  for (const factor of [undefined, '', '0', '-3', '0.5', 'Infinity', 'five']) {
    const timers = failureTimers({ [timerFactorVariable]: factor });
    assert.equal(timers, { peer: peerSettings, replica: replicaSettings }, factor);
  }
});

test.run();
