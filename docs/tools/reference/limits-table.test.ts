// Compares the limits in docs/limits.md with the code. The comment at the end of a row names the
// row's constants.
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bridgeStatesMax } from '../../../broker/listeners/mqtt/bridge-connection-states.ts';
import { mqttLimits } from '../../../broker/listeners/mqtt/mqtt-limits.ts';
import { packetItemsMax } from '../../../broker/listeners/mqtt/packets/decode.ts';
import { willBytesMax } from '../../../broker/router/quotas/full-quota-tracker.ts';
import { lineBytesMax } from '../../../broker/start/create-logger.ts';
import { callSocket } from '../../../proto/calls/websocket-framing.ts';
import { limits } from '../../../proto/limits.ts';
import { groupOptions } from '../../../proto/options.ts';
import { scheduleOptions } from '../../../proto/schedule-options.ts';

const constants = {
  ...limits,
  mqtt: mqttLimits,
  bridgeStatesMax,
  callSocket,
  groupOptions,
  lineBytesMax,
  packetItemsMax,
  scheduleOptions,
  willBytesMax,
};

const units: Readonly<Record<string, number>> = {
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  TiB: 2 ** 40,
  second: 1_000,
  minute: 60_000,
  hour: 3_600_000,
  day: 86_400_000,
};

/** The numbers in a text, with sizes in bytes and times in milliseconds. */
function numbersIn(text: string): number[] {
  const quantities = text.matchAll(
    new RegExp(String.raw`(\d[\d,]*)(?: (${Object.keys(units).join('|')}))?`, 'g'),
  );
  return [...quantities].map(
    ([, digits, unit]) => Number(digits!.replaceAll(',', '')) * (unit ? units[unit]! : 1),
  );
}

const constantAt = (path: string): unknown =>
  path.split('.').reduce<unknown>((holder, name) => Reflect.get(Object(holder), name), constants);

test('each row of the table of limits has the values of the constants that it names', () => {
  const rows = [...readFileSync('docs/limits.md', 'utf8').matchAll(/^(\|.*)<!-- (.*) --> \|$/gm)];
  assert.ok(rows.length > 80, 'the rows were found');
  const wrong = rows.flatMap(([, row, paths]) =>
    paths!
      .split(' ')
      .filter((path) => !numbersIn(row!).includes(constantAt(path) as number))
      .map((path) => `${path} is ${constantAt(path)}: ${row}`),
  );
  assert.equal(wrong, []);
});

test.run();
