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
    'A key has the same meaning in every view. Rare actions have no key: press `:` and type their name. When the screen asks a question, choose an answer with the arrow keys and press Enter, or press Esc to cancel. Letters such as `y` do not answer a question.',
    table(
      ['key', 'meaning'],
      [
        ['`0` to `9`', 'Open the view with this number'],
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
