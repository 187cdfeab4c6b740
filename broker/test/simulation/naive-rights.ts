import { Entry } from '../../../proto/log-messages.ts';
import type { NaiveCatalog } from './naive-catalog.ts';

interface State {
  /** Queue or topic → whose it is; undefined: everybody's. */
  readonly owners: ReadonlyMap<string, string | undefined>;
  /** User and pattern → rights. */
  readonly grants: ReadonlyMap<string, readonly string[]>;
}

/** What the catalog's log says about who may use which queue or topic, at every moment of it. Imports nothing of core. */
export class NaiveRights {
  readonly #catalog: NaiveCatalog;
  /** By how many entries have been applied. */
  readonly #states: State[] = [{ owners: new Map(), grants: new Map() }];

  constructor(catalog: NaiveCatalog) {
    this.#catalog = catalog;
  }

  /** How many entries there are. */
  get end(): number {
    return this.#states.length - 1;
  }

  /** The catalog has it already. */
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

  /** Whether the user had the right (undefined: any) at some moment between these two, and whether at each. */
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
