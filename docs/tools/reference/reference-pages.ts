import { readFileSync } from 'node:fs';
import { type AccessRule, accessTable } from '../../../proto/access-table.ts';
import { keyGroups } from '../../../tui/screen/key-bindings.ts';
import { keyLabel } from '../../../tui/screen/terminal/input-events.ts';
import { fieldKeys } from '../../../tui/screen/terminal/text-field.ts';
import { causesSection } from './causes-section.ts';
import { commandsPage } from './commands-page.ts';
import { errorCodesPage } from './errors-events-metrics-page.ts';
import { code, page, prose, table } from './markdown.ts';
import { optionsSection } from './options-section.ts';
import { sdkPage } from './sdk-page.ts';
import { settingsSection } from './settings-section.ts';

/** The directory of the pages, from the root of the repository. */
export const referenceDirectory = 'docs';

const begin = '<!-- made by npm run reference -->';
const end = '<!-- end of what is made -->';

/** A page that is written by hand, with `section` between its two markers. */
function withSection(file: string, section: string): string {
  const text = readFileSync(`${referenceDirectory}/${file}`, 'utf8');
  return `${text.slice(0, text.indexOf(begin))}${begin}\n\n${section}\n${text.slice(text.indexOf(end))}`;
}

/** The pages that are made from the tables of the program, by file. */
export const referencePages: Readonly<Record<string, () => string | Promise<string>>> = {
  'access.md': () => withSection('access.md', permissionsSection()),
  'codes.md': errorCodesPage,
  'commands.md': async () => [await commandsPage(), optionsSection(), settingsSection()].join('\n'),
  'keys.md': () => withSection('keys.md', keysSection()),
  'rules/why.md': () => withSection('rules/why.md', causesSection()),
  'sdk.md': sdkPage,
};

/** The table of permissions, with one row for all actions with the same rule. */
function permissionsSection(): string {
  const rows = Map.groupBy(
    Object.values<AccessRule>(accessTable),
    ({ who, right = 'none' }) => `${who}/${right}`,
  );
  const permissions = table(
    ['what', 'who may without a grant', 'permission'],
    [...rows.values()].map((rules) => [
      rules.map(({ title }) => title).join('; '),
      whoMay(rules[0]!),
      rules[0]!.right ?? 'none',
    ]),
  );
  return page(permissions);
}

function whoMay(rule: AccessRule): string {
  const needsResource = rule.right !== undefined && rule !== accessTable.create;
  return {
    everyone: needsResource ? 'every user, unless it is private' : 'every user',
    ifShared: 'every user, if it is shared or a public topic',
    owner: 'its owner',
    admin: 'admins',
  }[rule.who];
}

const row = (keys: readonly string[], meaning: string) => [
  keys.map((key) => code(keyLabel(key))).join(' '),
  prose(meaning),
];

function keysSection(): string {
  const views = ['`0` to `9`', 'Open the view with this number'];
  const groups = Object.entries(keyGroups).flatMap(([heading, group]) => {
    const rows = Object.values(group).map(({ keys, meaning }) => row(keys, meaning));
    const all = group === keyGroups.Move ? [views, ...rows] : rows;
    return [`### ${heading}`, table(['key', 'meaning'], all)];
  });

  return page(
    'A key has the same meaning in every view. Rare actions have no key: press `:` and type their name. When the UI asks a question, choose an answer with the arrow keys and press Enter, or press Esc to cancel. Letters such as `y` do not answer a question.',
    ...groups,
    '### In a text field',
    table(
      ['key', 'meaning'],
      fieldKeys.map(({ keys, help }) => row(keys, help)),
    ),
  );
}
