import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lineText } from '../terminal/line.ts';
import type { Message } from './message.ts';
import { payloadLines, previewLines } from './payload.ts';

const message = (payload: string, isJson = true) => ({ bytes: Buffer.from(payload), isJson }) as Message;

test('the preview indents JSON only if all of it fits', () => {
  const preview = (height: number) => previewLines(message('{"a":1,"b":2}'), { width: 40, height }).map(lineText);
  assert.equal(preview(4), [' {', '   "a": 1,', '   "b": 2', ' }']);
  assert.equal(preview(3), [' { "a": 1, "b": 2 }']);
});

test('a string keeps its colour over several rows, wherever it is wrapped', () => {
  const text = '"1 \\"true\\" \\\\ 22, 333 \\\\"';
  for (let width = 5; width < 20; width++) {
    const spans = payloadLines(Buffer.from(`[${text},7]`), 'JSON', width)
      .slice(0, 99)
      .flat();
    assert.is(lineText(spans.filter(({ token }) => token === 'json-string')), text);
    assert.is(lineText(spans.filter(({ token }) => token === 'json-number')), '7');
  }
});

test.run();
