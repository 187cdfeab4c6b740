import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  BridgeConnectionStates,
  bridgeStateName,
  bridgeStatesMax,
} from './bridge-connection-states.ts';

test('a user with too many bridges loses the oldest state, and a full node shows no further state', () => {
  const bridges = new BridgeConnectionStates(() => {});
  const report = (user: string, client: string) => {
    const message = {
      topic: bridgeStateName(client),
      payload: Buffer.from('1'),
      retain: true,
      properties: {},
    };
    return bridges.report({ user, admin: false }, client, { ...message, qos: 1 })?.reason;
  };
  for (let n = 0; n <= bridgeStatesMax.user; n++) {
    assert.is(report('ana', `a${n}`), undefined);
  }
  const shown = bridges.candidatesFor('$SYS/#');
  assert.equal([shown.length, shown[0]!.topic], [bridgeStatesMax.user, bridgeStateName('a1')]);
  for (let n = shown.length; n < bridgeStatesMax.node; n++) {
    assert.is(report(`user${n}`, `b${n}`), undefined);
  }
  assert.equal([report('ben', 'late'), report('ana', 'a1')], ['quotaExceeded', undefined]);
  assert.equal(bridges.candidatesFor('$SYS/broker/connection/+/other'), []);
});

test.run();
