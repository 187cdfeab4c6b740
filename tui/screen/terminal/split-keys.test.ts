import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SplitKeys } from './split-keys.ts';

/** The keys that result from chunks of bytes, which arrive `gapMs` apart. Ink drops the Esc of an incomplete key. */
function keysOf(chunks: readonly string[], gapMs = 300): string[] {
  const keys = new SplitKeys();
  return chunks.flatMap((chunk, index) => {
    keys.noteBytes(chunk);
    const typed = [...chunk.replace('\u001b', '')].map((text) => ({ name: text, text }));
    const events = chunk === '\u001b' ? [{ name: 'escape', text: '' }] : typed;
    return events.flatMap((key) => keys.join(key, index * gapMs)).map(({ name }) => name);
  });
}

test('a key is joined wherever its bytes are split', () => {
  assert.equal(keysOf(['\u001b', '[D']), ['escape', 'undo-escape', 'left']);
  assert.equal(keysOf(['\u001b', '[', 'A', 'x']), ['escape', 'undo-escape', 'up', 'x']);
  assert.equal(keysOf(['\u001b[', 'D', '[']), ['left', '[']);
  assert.equal(keysOf(['\u001b[5', '~']), ['pageup']);
});

test('the rest of an unknown key or of a mouse report is dropped', () => {
  assert.equal(keysOf(['\u001b', '[<0;10;5M', 'j']), ['escape', 'undo-escape', 'j']);
});

test('typed text stays text', () => {
  assert.equal(keysOf(['[', 'D']), ['[', 'D']);
  assert.equal(keysOf(['\u001b', 'D']), ['escape', 'D']);
  assert.equal(keysOf(['\u001b', '[D'], 2_000), ['escape', '[', 'D']);
});

test.run();
