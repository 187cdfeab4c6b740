import { withoutPemText } from '../../../proto/shared/text/pem-text.ts';
import { optionName } from '../../text/format-option-values.ts';
import { withoutPassword } from '../storage/redact-password.ts';
import { serveOptions } from '../up/serve-arguments.ts';
import { standaloneUrl } from './cluster-options.ts';
import { type Env, variableName } from './env-and-config-file.ts';
import {
  configFile,
  type NodeOptions,
  nodeOptions,
  nodeSettings,
  nodeVariables,
} from './node-options.ts';

/** One setting of a node. */
export interface ConfigRow {
  readonly setting: string;
  readonly value: unknown;
  /** The source of the value: an option, a variable, a file or `default`. */
  readonly from: string;
}

/**
 * The settings that `serve` would use. Settings without a value are left out. @throws CommandError
 * `usage`
 */
export function configRows(
  typed: NodeOptions,
  env: Env,
  localAdmin: boolean,
): readonly ConfigRow[] {
  const variables = nodeVariables(typed, env);
  const file = configFile(typed, env);
  const effective: Readonly<Record<string, unknown>> = {
    coordinator: standaloneUrl,
    ...serveOptions(nodeSettings(typed, variables, localAdmin)),
  };
  const sourceOf = (key: keyof NodeOptions): string => {
    const name = variableName(key);
    if (JSON.stringify(typed[key]) !== JSON.stringify(nodeOptions[key].absent)) {
      return `--${optionName(key)}`;
    }
    if (env[name]) {
      return name;
    }
    return file?.variables[name] ? file.path : 'default';
  };
  return (Object.keys(nodeOptions) as (keyof NodeOptions)[]).flatMap((key) => {
    const setting = optionName(key);
    const value = effective[setting] ?? typed[key] ?? variables[variableName(key)];
    const shown = typeof value === 'string' ? withoutPemText(withoutPassword(value)) : value;
    return value === undefined ? [] : [{ setting, value: shown, from: sourceOf(key) }];
  });
}

export const configLine = ({ setting, value, from }: ConfigRow): string =>
  `${setting.padEnd(20)} ${[value].flat().join(', ')}  (${from})`;
