import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { findValues } from '../../../../proto/shared/text/json/json-scan.ts';
import { parseInParts } from './request-body.ts';

const parse = (json: Buffer): unknown => JSON.parse(json.toString());

/** Whether the text parses as a whole, and whether it parses in parts. */
async function judge(text: string): Promise<readonly [whole: boolean, inParts: boolean]> {
  const json = Buffer.from(text);
  const spans = (findValues(json, ['messages', '*', 'payload']) ?? []).filter(
    (span) => span !== undefined,
  );
  const isTaken = (parsed: Promise<unknown>) =>
    parsed.then(
      () => true,
      () => false,
    );
  return [
    await isTaken(Promise.resolve(json).then(parse)),
    await isTaken(parseInParts(json, spans, parse)),
  ];
}

test('parsing in parts accepts exactly the texts that parse as a whole', async () =>
  await fc.assert(
    fc.property(
      fc.array(fc.json({ maxDepth: 2 }), { minLength: 1, maxLength: 4 }),
      fc.nat(),
      fc.constantFrom('', '"', ',', '}', ']', '0', '.5', '-', 'null', ' ', '\\', ':'),
      async (payloads, position, inserted) => {
        const text = `{"messages":[${payloads.map((payload) => `{"payload":${payload},"key":"k"}`)}]}`;
        const at = position % text.length;
        const [whole, inParts] = await judge(text.slice(0, at) + inserted + text.slice(at));
        assert.is(inParts, whole);
      },
    ),
    { numRuns: 2_000 },
  ));

test('other work comes in between the parts of a large text', async () => {
  const payload = JSON.stringify('x'.repeat(200_000));
  const json = Buffer.from(`{"messages":[${Array(6).fill(`{"payload":${payload}}`)}]}`);
  let ticks = 0;
  let isParsing = true;
  const count = () => {
    ticks += 1;
    if (isParsing) {
      setImmediate(count);
    }
  };
  setImmediate(count);
  const spans = findValues(json, ['messages', '*', 'payload'])!.map((span) => span!);
  const parsed = (await parseInParts(json, spans, parse)) as { messages: unknown[] };
  isParsing = false;
  assert.is(parsed.messages.length, 6);
  assert.ok(ticks >= 4, `${ticks} ticks`);
});

test.run();
