import { Entry } from '../../../../proto/log/protobuf-types.ts';
import type { NaiveCatalog, NaiveDefinition } from './naive-catalog.ts';

interface State {
  /** The queues and topics by name. */
  readonly resources: ReadonlyMap<string, NaiveDefinition>;
  /** User, pattern and the owner to whom the grant is limited → permissions. */
  readonly grants: ReadonlyMap<string, readonly string[]>;
}

/**
 * A simple model of access permissions at every offset of the catalog. It imports nothing from
 * core.
 */
export class NaivePermissions {
  readonly #catalog: NaiveCatalog;
  /** The states, indexed by the number of applied entries. */
  readonly #states: State[] = [{ resources: new Map(), grants: new Map() }];

  /** The offset of the entry that first gave each grant. */
  readonly #givenAt = new Map<string, number>();
  #level = 1;

  constructor(catalog: NaiveCatalog) {
    this.#catalog = catalog;
  }

  /** Number of applied entries. */
  get end(): number {
    return this.#states.length - 1;
  }

  /** Applies an entry. The catalog model must have applied it first. */
  applied(bytes: Uint8Array): void {
    const { grantDefined, featureLevelRaised } = Entry.decode(bytes);
    const before = this.#states.at(-1)!;
    const named = this.#catalog.definitions.filter(({ kind }) => kind !== 'subscription');
    const resources = new Map(named.map((one) => [one.name, one]));
    const grants = new Map(before.grants);
    if (grantDefined) {
      const key = `${grantDefined.user} ${grantDefined.grant?.pattern} ${grantDefined.owner ?? ''}`;
      if (!grants.get(key)?.length) {
        this.#givenAt.set(key, this.end);
      }
      grants.set(key, grantDefined.grant?.rights ?? []);
    }
    const level = Math.max(this.#level, featureLevelRaised?.level ?? 0);
    if (this.#level < 5 && level >= 5) {
      this.#limitToOwners(grants);
    }
    this.#level = level;
    this.#states.push({ resources, grants });
  }

  /** Level 5 limits each older grant to the owner who had its name when it was given. */
  #limitToOwners(grants: Map<string, readonly string[]>): void {
    for (const [key, permissions] of [...grants]) {
      const named = this.#catalog.definitions.find(({ name }) => name === key.split(' ')[1]);
      if (named === undefined || named.id > this.#givenAt.get(key)!) {
        continue;
      }
      grants.delete(key);
      grants.set(`${key}${named.owner}`, permissions);
    }
  }

  /**
   * Whether the user had the permission sometimes, and always, between two offsets. An undefined
   * `permission` means any permission.
   */
  between(
    from: number,
    until: number,
    {
      user,
      permission,
      name,
    }: { readonly user: string; readonly permission: string | undefined; readonly name: string },
  ): { readonly sometimes: boolean; readonly always: boolean } {
    const mayAt = ({ resources, grants }: State): boolean => {
      const resource = resources.get(name);
      if (resource === undefined) {
        return false;
      }
      const isOpen = permission === 'consume' ? resource.isShared : !resource.isPrivate;
      if (isOpen || resource.owner === user) {
        return true;
      }
      return [...grants].some(([key, permissions]) => {
        const [whose, pattern] = key.split(' ') as [string, string];
        const isNamed = pattern.endsWith('*')
          ? name.startsWith(pattern.slice(0, -1))
          : name === pattern;
        return (
          whose === user &&
          isNamed &&
          (permission === undefined ? permissions.length > 0 : permissions.includes(permission))
        );
      });
    };
    const verdicts = this.#states.slice(from, until + 1).map(mayAt);
    return { sometimes: verdicts.includes(true), always: !verdicts.includes(false) };
  }
}
