import { adminPasswordVariable } from '../../../proto/node-settings.ts';
import { secretVariable } from '../serve/cluster-options.ts';
import { noFile, variableName } from '../serve/env-and-config-file.ts';
import type { ServeSettings } from '../serve/node-options.ts';
import { toFlagValues } from '../serve/setting-flags.ts';

/** The options of `chasqui serve` that reproduce these settings, except their secrets. */
export const serveOptions = (settings: ServeSettings): Readonly<Record<string, unknown>> => ({
  ...toFlagValues(settings),
  'local-admin': settings.localAdmin,
});

/**
 * The arguments that run a node with these settings. Secrets are left out, because all users of a
 * machine can see arguments.
 */
export function serveArguments(settings: ServeSettings): string[] {
  const secret = hasPassword(settings) ? { store: undefined } : {};
  const words = Object.entries({ ...serveOptions(settings), ...secret }).flatMap(
    ([name, value]) => {
      if (value === undefined || value === false) {
        return [];
      }
      if (value === true) {
        return [`--${name}`];
      }
      return [value].flat().map((one) => `--${name}=${one}`);
    },
  );
  return ['serve', ...words];
}

/**
 * Builds the environment of a node's child process: `env` without node settings, plus the secrets,
 * which must not appear in its arguments.
 */
export function serveEnvironment(
  settings: ServeSettings,
  env: NodeJS.ProcessEnv = process.env,
): NodeJS.ProcessEnv {
  const { cluster, store, adminPassword } = settings;
  const others = Object.entries(env).filter(([name]) => !name.startsWith('CHASQUI_NODE_'));
  return {
    ...Object.fromEntries(others),
    [variableName('config')]: noFile,
    ...(cluster !== undefined && { [secretVariable]: cluster.secret }),
    ...(adminPassword !== undefined && { [adminPasswordVariable]: adminPassword }),
    ...(hasPassword(settings) && { [variableName('store')]: store }),
  };
}

/** Whether the store is a database URL, which may contain credentials. */
function hasPassword({ store }: ServeSettings): boolean {
  return store.includes('://');
}
