import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WindowTitle } from './window-title.ts';

test('the title is written once for each change, cannot end its own sequence, and is restored', () => {
  const written: string[] = [];
  const title = new WindowTitle({ write: (text) => written.push(text) }, {});
  title.take();
  title.set('down\u0007\u001b\\\u009c');
  title.set('down\u0007\u001b\\\u009c');
  title.restore();
  title.set('too late');
  const [saved, shown = '', restored = ''] = written;
  assert.is(written.length, 3);
  assert.is(saved, '\u001b[22;2t');
  assert.match(shown.slice(4, -2), /^down\P{Cc}+$/u);
  assert.ok(restored.endsWith('\u001b[23;2t'));
});

test.run();
