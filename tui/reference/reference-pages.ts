import { readFileSync } from 'node:fs';
import { commandsPage } from './commands-page.ts';
import { errorsSection } from './errors-section.ts';
import { eventsSection } from './events-section.ts';
import { keysSection } from './keys-section.ts';
import { page } from './markdown.ts';
import { metricsSection } from './metrics-section.ts';
import { optionsSection } from './options-section.ts';
import { rightsSection } from './rights-section.ts';
import { sdkPage } from './sdk-page.ts';
import { settingsSection } from './settings-section.ts';

/** The folder of the pages, from the root of the repository. */
export const referenceFolder = 'docs';

const begin = '<!-- made by npm run reference -->';
const end = '<!-- end of what is made -->';

const codesOpening = page(
  '# Look up an error, an event or a metric',
  'This page lists the [errors](#errors) that a client can get, the [events](#events) that a node reports, and the [metrics](#metrics) that it serves. It is generated from the code. [Troubleshooting](troubleshooting.md) says what to do about a problem.',
);

/** A page that is written by hand, with `section` between its two marks. */
function withSection(file: string, section: string): string {
  const text = readFileSync(`${referenceFolder}/${file}`, 'utf8');
  return `${text.slice(0, text.indexOf(begin))}${begin}\n\n${section}\n${text.slice(text.indexOf(end))}`;
}

/** The pages that are made from the tables of the program, by file. */
export const referencePages: Readonly<Record<string, () => string | Promise<string>>> = {
  'access.md': () => withSection('access.md', rightsSection()),
  'codes.md': () => [codesOpening, errorsSection(), eventsSection(), metricsSection()].join('\n'),
  'commands.md': async () => [await commandsPage(), optionsSection(), settingsSection()].join('\n'),
  'keys.md': () => withSection('keys.md', keysSection()),
  'sdk.md': sdkPage,
};
