import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { celeryMessage } from '../../../broker/test/rig/samples/celery-message.ts';
import { payloadSummary } from '../../text/payload-text.ts';
import { lineText } from '../terminal/styled-line.ts';
import type { ShownMessage } from './message-model.ts';
import { fieldColumn } from './payload-columns.ts';
import { fieldsOf, formatsOf, payloadLines, previewLines } from './payload-rendering.ts';

const message = (payload: string, isJson = true) =>
  ({ bytes: Buffer.from(payload), isJson }) as ShownMessage;

test('the preview indents JSON only if all of it fits', () => {
  const preview = (height: number) =>
    previewLines(message('{"a":1,"b":2}'), { width: 40, height }).map(lineText);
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

test('a Celery message shows its task and its arguments, and their columns can be searched', () => {
  const payload = celeryMessage('billing.charge', [4711], { currency: 'JPY' });
  const task = message(payload, false);
  assert.equal(formatsOf(task), ['JSON from base64', 'text', 'bytes']);
  assert.equal(Object.fromEntries(fieldsOf(task)), {
    task: 'billing.charge',
    args: '[4711]',
    'kwargs.currency': 'JPY',
  });
  assert.is(fieldColumn('kwargs.currency').term!(task), 'json.body.1.currency:JPY');
  assert.match(
    previewLines(task, { width: 80, height: 50 }).map(lineText).join('\n'),
    '"currency": "JPY"',
  );
  const payloadBase64 = Buffer.from(payload).toString('base64');
  assert.is(
    payloadSummary({ payloadBase64, contentType: 'text/plain' }),
    'billing.charge [4711] {"currency":"JPY"}',
  );
});

test.run();
