import { adminPasswordVariable } from '../../../proto/node-settings.ts';
import { describeOption, optionFlags } from '../../../tui/commands/parse-arguments.ts';
import { storeCaVariable } from '../../../tui/commands/serve/ca-settings.ts';
import { secretVariable } from '../../../tui/commands/serve/cluster-options.ts';
import { variableName } from '../../../tui/commands/serve/env-and-config-file.ts';
import { nodeOptions } from '../../../tui/commands/serve/node-options.ts';
import { code, page, prose, table } from './markdown.ts';

export function settingsSection(): string {
  const rows = Object.entries(nodeOptions).map(([key, option]) => [
    code(optionFlags(key, option)),
    code(variableName(key)),
    prose(describeOption(option)),
  ]);
  return page(
    '## Settings of a node',
    'Each setting is an option of `chasqui serve` and `chasqui up`, and also a variable for the environment or a settings file (`--config`). Options override the environment, which overrides the file. In a variable, separate several values with commas, and write a switch as `true` or `false`. [`up --nodes`](#up) refuses a few settings.',
    'An unknown `CHASQUI_NODE_…` variable stops the start. `chasqui serve --print-config` shows each value and its source. [chasqui.env](../deploy/chasqui.env) is an example file.',
    table(['option', 'variable', 'meaning'], rows),
    `Three variables have no option: ${code(secretVariable)} contains the cluster secret, ${code(adminPasswordVariable)} the first admin's password, and ${code(storeCaVariable)} the [CA of the database server](databases.md#urls-and-tls). Each setting for a CA takes a file's name or PEM text.`,
  );
}
