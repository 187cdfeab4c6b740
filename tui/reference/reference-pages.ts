import { readFileSync } from 'node:fs';
import { commandsPage } from './commands-page.ts';
import { errorsSection } from './errors-section.ts';
import { eventsSection } from './events-section.ts';
import { keysSection } from './keys-section.ts';
import { metricsSection } from './metrics-section.ts';
import { optionsSection } from './options-section.ts';
import { rightsSection } from './rights-section.ts';
import { sdkPage } from './sdk-page.ts';
import { settingsSection } from './settings-section.ts';

/** The folder of the pages, from the root of the repository. */
export const referenceFolder = 'docs';

const begin = '<!-- made by npm run reference -->';
const end = '<!-- end of what is made -->';

/** A page that is written by hand, with `section` between its two marks. */
function withSection(file: string, section: string): string {
  const page = readFileSync(`${referenceFolder}/${file}`, 'utf8');
  return `${page.slice(0, page.indexOf(begin))}${begin}\n\n${section}\n${page.slice(page.indexOf(end))}`;
}

/** The pages that are made from the tables of the program, by file. */
export const referencePages: Readonly<Record<string, () => string | Promise<string>>> = {
  'access.md': () => withSection('access.md', rightsSection()),
  'codes.md': () => ['# Codes\n', errorsSection(), eventsSection(), metricsSection()].join('\n'),
  'commands.md': async () => [await commandsPage(), optionsSection(), settingsSection()].join('\n'),
  'screen.md': () => withSection('screen.md', keysSection()),
  'sdk.md': sdkPage,
};
