import { Entry } from '../../../proto/log-messages.ts';
import type { NaiveCatalog } from './naive-catalog.ts';

interface State {
  /** Queue or topic → its owner; undefined if it is public. */
  readonly owners: ReadonlyMap<string, string | undefined>;
  /** User and pattern → rights. */
  readonly grants: ReadonlyMap<string, readonly string[]>;
}

/** A simple model of access rights at every offset of the catalog. It imports nothing from core. */
export class NaiveRights {
  readonly #catalog: NaiveCatalog;
  /** The states, indexed by the number of applied entries. */
  readonly #states: State[] = [{ owners: new Map(), grants: new Map() }];

  constructor(catalog: NaiveCatalog) {
    this.#catalog = catalog;
  }

  /** Number of applied entries. */
  get end(): number {
    return this.#states.length - 1;
  }

  /** Applies an entry. The catalog model must have applied it first. */
  applied(bytes: Uint8Array): void {
    const { grantDefined } = Entry.decode(bytes);
    const before = this.#states.at(-1)!;
    const places = this.#catalog.definitions.filter(({ kind }) => kind !== 'subscription');
    const owners = new Map(places.map(({ name, owner, isPrivate }) => [name, isPrivate ? owner : undefined]));
    const grants = new Map(before.grants);
    if (grantDefined)
      grants.set(`${grantDefined.user} ${grantDefined.grant?.pattern}`, grantDefined.grant?.rights ?? []);
    this.#states.push({ owners, grants });
  }

  /**
   * Whether the user had the right sometimes, and always, between two offsets. An undefined `right` means any right.
   */
  between(
    from: number,
    until: number,
    { user, right, name }: { readonly user: string; readonly right: string | undefined; readonly name: string },
  ): { readonly sometimes: boolean; readonly always: boolean } {
    const mayAt = ({ owners, grants }: State): boolean => {
      if (!owners.has(name)) return false;
      const owner = owners.get(name);
      if (owner === undefined || owner === user) return true;
      return [...grants].some(([key, rights]) => {
        const [whose, pattern] = key.split(' ') as [string, string];
        const isNamed = pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
        return whose === user && isNamed && (right === undefined ? rights.length > 0 : rights.includes(right));
      });
    };
    const verdicts = this.#states.slice(from, until + 1).map(mayAt);
    return { sometimes: verdicts.includes(true), always: !verdicts.includes(false) };
  }
}
