// The common part of converting another broker's file to definitions.

import type { Permission } from '../../../proto/access-table.ts';
import { limits } from '../../../proto/limits.ts';
import type { Issue } from '../../client/client.ts';
import { type DefinitionItem, type DefinitionKind, keyOf } from '../../client/internal.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { CommandError } from '../command-error.ts';

export const invalidFileError = (location: string, cause: string) =>
  new CommandError('invalid_definitions', `${location}: ${cause}`);

/** The sentence that says how to give a grant that the import has left out. */
export const manualGrantText = (
  user: string,
  pattern: string,
  permissions: readonly Permission[],
): string =>
  `To give it anyway: ${formatCommand(
    {},
    'grant add',
    [user, pattern],
    permissions.map((permission) => `--${permission}`),
  )}`;

/** A part of the file that has no equivalent, or only a rough one. */
export interface SkippedItem {
  readonly action: 'skip';
  /** The other broker's word, such as `exchange`. */
  readonly kind: string;
  readonly name: string;
  readonly reason: string;
  /** Its location in the file: a JSON pointer, or `file:line`. */
  readonly path: string;
}

export class DefinitionsConverter {
  readonly definitions: Record<string, DefinitionItem[]> = {};
  readonly skipped: SkippedItem[] = [];
  readonly issues: Issue[] = [];
  readonly #origins = new Map<string, string>();
  readonly #defined = new Map<string, DefinitionItem>();

  /** Converts a JSON pointer into `definitions` to a location in the file. */
  originOf(path: string): string {
    return this.#origins.get(path.split('/', 3).join('/')) ?? '';
  }

  protected find(kind: DefinitionKind, item: DefinitionItem): DefinitionItem | undefined {
    return this.#defined.get(keyOf(kind, item));
  }

  /** Adds a definition. Returns false if its name is taken. */
  protected define(kind: DefinitionKind, item: DefinitionItem, path: string): boolean {
    if (this.find(kind, item)) {
      return false;
    }
    this.#defined.set(keyOf(kind, item), item);
    this.definitions[`${kind}s`] ??= [];
    this.#origins.set(`/${kind}s/${this.definitions[`${kind}s`]!.push(item) - 1}`, path);
    return true;
  }

  /** Adds a user. Returns false, and lists the user as skipped, if the name is invalid or taken. */
  protected defineUser(user: DefinitionItem, path: string): boolean {
    const name = String(user.name);
    if (new RegExp(limits.usernamePattern).test(name) && this.define('user', user, path)) {
      return true;
    }
    this.skip(
      'user',
      name,
      path,
      'Left out. A user name has 1 to 64 of A-Z a-z 0-9 . _ @ : -, and is unique whatever its case.',
    );
    return false;
  }

  /** Adds a permission to the grant for a user and a pattern. */
  protected grant(user: unknown, pattern: string, permission: Permission, path: string): void {
    this.define('grant', { user, pattern, rights: [] }, path);
    const permissions = this.find('grant', { user, pattern })!.rights as Permission[];
    if (!permissions.includes(permission)) {
      permissions.push(permission);
    }
  }

  protected skip(kind: string, name: string, path: string, reason: string): void {
    this.skipped.push({ action: 'skip', kind, name, reason, path });
  }
}
