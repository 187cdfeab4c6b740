import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withTemporaryDirectory } from '../../../../broker/test/rig/temporary-directory.ts';
import type { Chasqui } from '../../../client/client.ts';
import { type TestScreen, withScreen } from '../../test/with-screen.ts';

interface Saving {
  readonly ui: TestScreen;
  readonly client: Chasqui;
  readonly file: string;
  /** Presses the keys, saves to `file`, and returns the screen with the report. */
  save(keys: string): Promise<string>;
  lines(): string[];
  /** The numbers of the saved orders. */
  savedOrders(): number[];
}

/** Runs a test in the view of queues, with a path to save to. */
export const withSaving = (
  given: (client: Chasqui) => Promise<unknown>,
  body: (saving: Saving) => Promise<void>,
): Promise<void> =>
  withTemporaryDirectory((directory) =>
    withScreen({ view: 'queues', given }, (ui, client) => {
      const file = join(directory, 'saved.ndjson');
      const save = async (keys: string): Promise<string> => {
        await ui.press(`${keys}${file}<enter>`);
        return ui.until(/Saved \d/);
      };
      const lines = () => readFileSync(file, 'utf8').trimEnd().split('\n');
      const savedOrders = () => lines().map((line): number => JSON.parse(line).payload.order);
      return body({ ui, client, file, save, lines, savedOrders });
    }),
  );
