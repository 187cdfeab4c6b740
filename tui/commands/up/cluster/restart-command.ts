import { secretVariable } from '../../serve/cluster-options.ts';
import type { ServeSettings } from '../../serve/node-options.ts';
import { serveArguments, shellWord } from '../serve-command.ts';
import type { Secret } from './plan-cluster.ts';

/** The command line that restarts a node at its old address. */
export function restartCommand(settings: ServeSettings, address: string, secret: Secret): string {
  const words = ['chasqui', ...serveArguments({ ...settings, listen: [address] })];
  if ('file' in secret) return [...words, `--cluster-secret-file=${secret.file}`].map(shellWord).join(' ');
  return [`${secretVariable}=…`, ...words.map(shellWord)].join(' ');
}
