import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { speedUpGraphemes } from './fast-graphemes.ts';

test('the shortcut for plain text splits every text as the platform does', () => {
  const texts = Array.from({ length: 0x3000 }, (_, code) => `a${String.fromCharCode(code).repeat(2)}\n`);
  texts.push('', '👩‍👩‍👧 🇵🇪', '│ two words ▁▂▃ ⣿ │');
  const split = (granularity: 'grapheme' | 'word', some: readonly string[]) => {
    const segmenter = new Intl.Segmenter('en', { granularity });
    return some.map((text) => JSON.stringify([...segmenter.segment(text), segmenter.segment(text).containing(1)]));
  };
  const all = () => [...split('grapheme', texts), ...split('word', texts.slice(-3))];
  const [expected, { segment }] = [all(), Intl.Segmenter.prototype];
  speedUpGraphemes();
  try {
    assert.equal(all(), expected);
  } finally {
    Intl.Segmenter.prototype.segment = segment;
  }
});

test.run();
