import { describeOption, optionFlags } from '../commands/parse-arguments.ts';
import { secretVariable } from '../commands/serve/cluster-options.ts';
import { nodeOptions } from '../commands/serve/node-options.ts';
import { variableName } from '../commands/serve/node-variables.ts';
import { code, page, prose, table } from './markdown.ts';

export function settingsSection(): string {
  const rows = Object.entries(nodeOptions).map(([key, option]) => [
    code(optionFlags(key, option)),
    code(variableName(key)),
    prose(describeOption(option)),
  ]);
  return page(
    '## Settings of a node',
    'Each setting is an option of `chasqui serve` and `chasqui up`, and also a variable for the environment or a settings file (`--config`). Options override the environment, which overrides the file. In a variable, separate several values with commas, and write a switch as `true` or `false`.',
    'An unknown `CHASQUI_NODE_…` variable stops the start. `chasqui serve --print-config` shows each value and its source. [chasqui.env](../deploy/chasqui.env) is an example file.',
    table(['option', 'variable', 'what it does'], rows),
    `The cluster secret can also be set directly in ${code(secretVariable)}.`,
  );
}
