import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { stepBytes } from '../../../../proto/shared/text/json/json-reader.ts';
import { traitsOf } from './message-traits.ts';

const many = <Item>(length: number, item: Item): Item[] => new Array<Item>(length).fill(item);

const largeParts: Record<string, unknown[]> = {
  'one long list': [many(200_000, 1)],
  'one long text with escapes': ['"'.repeat(200_000)],
  'many inner lists': many(10, [many(20_000, 1)]),
  'many texts in base64': many(10, btoa(JSON.stringify([many(15_000, 1)]))),
};

for (const [name, parts] of Object.entries(largeParts)) {
  test(`a payload with ${name} is read in short steps, and the field behind it is found`, () => {
    const fields = { ...Object.fromEntries(parts.entries()), tenant: 7 };
    const payload = Buffer.from(JSON.stringify(fields));
    const steps = traitsOf({ contentType: 'application/json', payload });
    let yields = 0;
    let step = steps.next();
    for (; !step.done; step = steps.next()) {
      yields += 1;
    }
    assert.ok(yields >= payload.length / stepBytes, `${yields} yields`);
    assert.ok(step.value.terms.split('\n').includes('json.tenant:7'));
  });
}

test.run();
