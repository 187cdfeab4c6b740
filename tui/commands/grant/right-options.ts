import { usageError } from '../command-error.ts';
import { flag, type ValuesOf } from '../option.ts';

/** The flags for the rights of a grant or a token. */
export const rightOptions = {
  publish: flag('To send'),
  consume: flag('To receive, settle and read'),
  admin: flag('To create, change, purge and delete'),
};

const names = ['publish', 'consume', 'admin'] as const;

/** Lists the rights whose flags are set. @throws CommandError `usage` when there is none */
export function toRights(typed: ValuesOf<typeof rightOptions>): (typeof names)[number][] {
  const rights = names.filter((name) => typed[name]);
  if (rights.length === 0) throw usageError('Say what for: --publish, --consume, --admin.');
  return rights;
}
