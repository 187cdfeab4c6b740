/** Text whose characters never join: Latin-1 without CR, punctuation, arrows, borders, blocks, shapes and Braille. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: a row has escape sequences
const plainText = /^[\x00-\x0c\x0e-\xff\u2010-\u2027\u2190-\u28ff]*$/;

/**
 * Gives `Intl.Segmenter` a shortcut for plain text, with the same results. Ink splits every row of every frame into
 * graphemes, and without the shortcut that takes most of a frame's time.
 */
export function speedUpGraphemes(): void {
  const { segment } = Intl.Segmenter.prototype;
  Intl.Segmenter.prototype.segment = function (this: Intl.Segmenter, input: string) {
    if (typeof input !== 'string' || !plainText.test(input) || this.resolvedOptions().granularity !== 'grapheme')
      return segment.call(this, input);
    const segments = input.split('').map((character, index) => ({ segment: character, index, input }));
    return { containing: (index = 0) => segments[index], [Symbol.iterator]: () => segments.values() } as Intl.Segments;
  };
}
