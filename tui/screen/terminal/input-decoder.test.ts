import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { InputDecoder } from './input-decoder.ts';
import type { TerminalInput } from './input-events.ts';

/** Decodes chunks that arrive `gapMs` apart. `^` stands for Esc. */
function decode(chunks: readonly string[], gapMs = 300) {
  const inputs: TerminalInput[] = [];
  const responses: string[] = [];
  const decoder = new InputDecoder({
    onInput: (more) => inputs.push(...more),
    onReceipt: () => responses.push('receipt'),
    onBackground: (brightness) => responses.push(`background ${Math.round(brightness)}`),
    onKeyboardProtocol: () => responses.push('protocol'),
  });
  for (const [index, chunk] of chunks.entries()) {
    decoder.write(chunk.replaceAll('^', '\u001b'), index * gapMs);
    if (chunk.endsWith('^') || gapMs > 1_000) {
      decoder.endWait(index * gapMs);
    }
  }
  decoder.reset();
  return { inputs, responses, names: inputs.map(nameOf).join(' ') };
}

function nameOf(input: TerminalInput): string {
  if ('name' in input) {
    return input.name;
  }
  return 'mouse' in input
    ? `${input.mouse}@${input.column},${input.row}`
    : `pasted:${input.pasted}`;
}

const names = (...chunks: string[]): string => decode(chunks).names;

/** The bytes that terminals send, and their meaning. */
const sequences = {
  '^[A': 'up',
  '^OD': 'left',
  '^[1;5D': 'ctrl-left',
  '^[5~': 'pageup',
  '^[7~': 'home',
  '^[Z': 'shift-tab',
  '^[<0;10;5M': 'click@9,4',
  '^[<65;1;1M': 'down@0,0',
  '^[200~dq\r^[201~': 'pasted:dq\r',
  '^[13;2u': 'shift-enter',
  '^[27;2;13~': 'shift-enter',
  '^OM': 'shift-enter',
  '^[27u': 'escape',
  '^[99;5u': 'ctrl-c',
  '^[99;133u': 'ctrl-c',
  '^[1089::99;5u': 'ctrl-c',
  '^[98;3u': 'alt-b',
  '^[9;2u': 'shift-tab',
  '^[127;2u': 'backspace',
  '^[57414u': 'enter',
  // F1 in two terminals, F5, Super-Q, a released button, and the three responses.
  '^OP': '',
  '^[[A': '',
  '^[15~': '',
  '^[113;9u': '',
  '^[<0;10;5m': '',
  '^[0n': '',
  '^[?0u': '',
  '^]11;rgb:ffff/ffff/ffff^\\': '',
};

test('a sequence has the same meaning wherever it is split, and never types a key', () => {
  for (const [bytes, meaning] of Object.entries(sequences)) {
    const expected = `j ${meaning} k`.replace('  ', ' ');
    assert.is(names(`j${bytes}k`), expected, bytes);
    for (let at = 1; at < bytes.length; at++) {
      const parts = [`j${bytes.slice(0, at)}`, bytes.slice(at), 'k'];
      assert.is(names(...parts).replace('escape undo-escape ', ''), expected, parts.join(' '));
    }
  }
});

test('a sequence may arrive byte by byte, or with a long delay, or around a response', () => {
  assert.is(names(...'^[1;5D'), 'escape undo-escape ctrl-left');
  assert.is(decode(['^[<0;1', '0;5M'], 60_000).names, 'click@9,4');
  assert.is(decode(['^', '[D'], 60_000).names, 'escape undo-escape left');
  assert.is(names('^[', '^[0n', 'D'), 'left');
  assert.is(names('^', '^[0n', '[D'), 'escape undo-escape left');
});

test('typed text after Esc stays text', () => {
  assert.is(names('[', 'D'), '[ D');
  assert.is(names('^', 'O', 'P'), 'escape O P');
  assert.is(decode(['^', '[', 'D'], 2_000).names, 'escape [ D');
  assert.is(decode(['^O', 'P'], 2_000).names, 'alt-O P');
  assert.is(names('^]d1'), 'alt-] d 1');
});

test('a key that interrupts a sequence still acts', () => {
  assert.is(names('^[1;', '\u0003'), 'ctrl-c');
  assert.is(names('^[1;', '^[A'), 'up');
  assert.is(names('^^[<0;1;1M'), 'escape click@0,0');
});

test('characters that arrive together are separate keys', () => {
  assert.is(names('jjq'), 'j j q');
  assert.is(names('a\tb\r\nc\u0015\n\u007f'), 'a tab b enter c ctrl-u ctrl-j backspace');
  assert.is(names('^\r^b^^[D'), 'alt-enter alt-b alt-left');
});

test('a grapheme is one key that types itself, and a key with a modifier types nothing', () => {
  const family = '👨‍👩‍👧';
  assert.equal(decode([`${family}é^b`]).inputs, [
    { name: family, text: family },
    { name: 'é', text: 'é' },
    { name: 'alt-b', text: '' },
  ]);
});

test('the responses of the terminal are passed on', () => {
  const { responses } = decode([
    '^]11;rgb:ffff/ffff/ffff^\\^[?1u^[0n',
    '^]11;rgba:00/00/00/dd\u0007',
  ]);
  assert.equal(responses, ['background 255', 'protocol', 'receipt', 'background 0']);
});

test('a paste whose end marker is lost does not swallow later keys', () => {
  assert.is(decode(['^[200~text', 'q'], 11_000).names, 'pasted:text q');
});

test.run();
