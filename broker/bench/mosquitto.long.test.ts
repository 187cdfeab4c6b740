import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import { askTiny } from './ask-tiny.ts';
import { mqtt } from './mqtt.bench.ts';

const test = testUnless(missingPackage('mosquitto'));

test('mqtt: both brokers do each kind of work, and the devices come back', async () => {
  assert.is((await askTiny(mqtt)).rows.length, 7);
});

test.run();
