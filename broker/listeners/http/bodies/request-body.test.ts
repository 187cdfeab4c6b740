import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseSendBody } from './request-body.ts';

/** The message of the error that `read` throws, or undefined. */
function errorOf(read: () => unknown): string | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    const { detail, message } = error as Error & { readonly detail?: string };
    return detail ?? message;
  }
}

test('the body of a send gets the same verdict and error as from JSON.parse', async () =>
  await fc.assert(
    fc.property(
      fc.array(fc.json({ maxDepth: 2 }), { minLength: 1, maxLength: 4 }),
      fc.nat(),
      fc.constantFrom('', '"', ',', '}', ']', '0', '.5', '-', 'null', ' ', '\\', ':'),
      (payloads, position, inserted) => {
        const text = `{"messages":[${payloads.map((payload) => `{"payload":${payload},"key":"k"}`)}]}`;
        const at = position % text.length;
        const json = Buffer.from(text.slice(0, at) + inserted + text.slice(at));
        assert.is(
          errorOf(() => parseSendBody(json)),
          errorOf(() => JSON.parse(json.toString())),
        );
      },
    ),
    { numRuns: 2_000 },
  ));

test('other work comes in between the payloads of a large body', async () => {
  const payload = JSON.stringify('x'.repeat(300_000));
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
  const parsed = (await parseSendBody(json)) as { messages: unknown[] };
  isParsing = false;
  assert.is(parsed.messages.length, 6);
  assert.ok(ticks >= 4, `${ticks} ticks`);
});

test.run();
