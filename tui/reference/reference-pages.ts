import { accessPage } from './access-page.ts';
import { commandsPage } from './commands-page.ts';
import { errorsPage } from './errors-page.ts';
import { eventsPage } from './events-page.ts';
import { keysPage } from './keys-page.ts';
import { metricsPage } from './metrics-page.ts';
import { optionsPage } from './options-page.ts';
import { sdkPage } from './sdk-page.ts';
import { settingsPage } from './settings-page.ts';

/** The folder of the pages, from the root of the repository. */
export const referenceFolder = 'docs';

/** The pages that are made from the tables of the program, by file. */
export const referencePages: Readonly<Record<string, () => string | Promise<string>>> = {
  'access.md': accessPage,
  'commands.md': commandsPage,
  'errors.md': errorsPage,
  'events.md': eventsPage,
  'keys.md': keysPage,
  'metrics.md': metricsPage,
  'options.md': optionsPage,
  'sdk.md': sdkPage,
  'settings.md': settingsPage,
};
