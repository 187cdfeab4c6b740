import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type AuthDependencies, randomText } from './auth-dependencies.ts';

test('a random id never begins with a dash, so commands take it as an argument', () => {
  for (let byte = 0; byte < 256; byte++) {
    const random = (size: number): Uint8Array => new Uint8Array(size).fill(byte);
    assert.match(randomText({ random } as AuthDependencies, 16), /^\w[\w-]{21}$/);
  }
});

test.run();
