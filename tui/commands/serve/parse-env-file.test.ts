import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CommandError } from '../command-error.ts';
import { parseEnvFile } from './parse-env-file.ts';

const read = (text: string) => parseEnvFile(`A=${text}`, 'FILE')[0]?.value;

function refusal(text: string): string {
  try {
    parseEnvFile(text, 'FILE');
  } catch (error) {
    assert.instance(error, CommandError);
    return (error as CommandError).message;
  }
  return 'accepted';
}

test('a value is read as systemd reads it', () => {
  for (const [written, expected] of [
    ['/srv/disk#2', '/srv/disk#2'],
    ['#2', '#2'],
    ['  /srv/my disk \t', '/srv/my disk'],
    ['"/srv/a b" ', '/srv/a b'],
    ["'a\\b#'", 'a\\b#'],
    ['"a\\"b\\\\c\\d"', 'a"b\\c\\d'],
    ['"a"\'b\'c', 'abc'],
    ["it's", "it's"],
    ['a\\ b\\#', 'a b#'],
    ['one\\\ntwo', 'onetwo'],
    ['"one\\\ntwo"', 'onetwo'],
    ['', ''],
    ['postgres://a:b@c/d?e=f', 'postgres://a:b@c/d?e=f'],
  ] as const) {
    assert.is(read(written), expected, written);
    assert.is(read(`${written}\r\nB=x\r\n`), expected, `${written}, and more lines`);
  }
});

test('comments, empty lines, spaces and export are skipped', () => {
  const text = '\n# one\n ; two \\\n\n  A = 1\nexport B=2\r\nC="3" # three\n#';
  const settings = parseEnvFile(text, 'FILE').map(({ name, value, line }) => [name, value, line]);
  assert.equal(settings, [
    ['A', '1', 5],
    ['B', '2', 6],
    ['C', '3', 7],
  ]);
});

test('a trailing comment is told apart from a "#" inside a value', () => {
  const [comment, within, inQuotes] = parseEnvFile('A=warn  # quiet\nB=a#b\nC="a #b"', 'FILE');
  assert.equal([comment?.value, comment?.beforeComment], ['warn  # quiet', 'warn']);
  assert.equal([within?.beforeComment, within?.hasBareHash], [undefined, true]);
  assert.equal([inQuotes?.beforeComment, inQuotes?.hasBareHash], [undefined, false]);
});

test('a line that would be misread is refused with its number', () => {
  assert.match(refusal('A=1\nlog-level: warn'), 'FILE, line 2: write CHASQUI_NODE_LOG_LEVEL=warn');
  assert.match(refusal('A=1\n\nB="x\nC=2'), 'FILE, line 3: the quote " is not closed');
  assert.match(
    refusal('A=C:\\data'),
    'line 1: a "\\" before "d" gets lost: put the value in single quotes',
  );
  assert.match(refusal('A=“/srv”'), 'begins or ends with U+201C');
  assert.match(refusal('A=/srv\u00a0'), 'begins or ends with U+00A0');
});

test.run();
