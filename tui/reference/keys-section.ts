import { keyTable } from '../screen/keys.ts';
import { keyLabel } from '../screen/terminal/input.ts';
import { fieldKeys } from '../screen/terminal/text-field.ts';
import { code, page, prose, table } from './markdown.ts';

const row = (keys: readonly string[], meaning: string) => [
  keys.map((key) => code(keyLabel(key))).join(' '),
  prose(meaning),
];

export function keysSection(): string {
  return page(
    'A key has the same meaning in every view. The footer shows the most useful keys, and `?` shows all that work where you are. Rare actions have no key: `:` finds them by name. No letter answers a question: choose with the cursor, then press Enter or Esc.',
    table(
      ['key', 'meaning'],
      [
        ['`0` to `9`', 'Open the tab with this number'],
        ...Object.values(keyTable).map(({ keys, meaning }) => row(keys, meaning)),
      ],
    ),
    '### In a text field',
    table(
      ['key', 'meaning'],
      fieldKeys.map(({ keys, help }) => row(keys, help)),
    ),
  );
}
