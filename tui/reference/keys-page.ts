import { actions, commands } from '../keys/actions.ts';
import { keyLabel } from '../keys/key-label.ts';
import { type KeyFacts, keysByPlace, keysText } from '../keys/keys-by-place.ts';
import { code, page, prose, table } from './markdown.ts';

const named: ReadonlySet<string> = new Set(commands.map(({ id }) => id));

export function keysPage(): string {
  return page(
    '# Keys',
    'The footer of the screen shows the keys that work now. `?` lists all keys: type to search, and press Enter to run the selected action. `:` runs an action by name.',
    ...keysByPlace(actions)
      .filter(([, keys]) => keys.length > 0)
      .flatMap(([place, keys]) => [`## ${place}`, keysTable(keys)]),
  );
}

function keysTable(keys: readonly KeyFacts[]): string {
  const hasNames = keys.some(isNamed);
  return table(
    ['key', 'what it does', ...(hasNames ? ['name'] : [])],
    keys.map((one) => [
      one.keys.length === 0 ? code(keysText(one)) : one.keys.map((key) => code(keyLabel(key))).join(' '),
      prose(one.help),
      ...(hasNames ? [isNamed(one) ? code(one.id ?? '') : ''] : []),
    ]),
  );
}

const isNamed = ({ id = '' }: KeyFacts): boolean => named.has(id);
