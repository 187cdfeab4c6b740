import { resolve } from 'node:path';
import {
  API,
  type Checker,
  type Symbol as Name,
  SignatureKind,
  type Type,
  TypeFlags,
} from 'typescript/sync';
import { isPublic, memberName } from './read-exports.ts';

/**
 * The names that a type leads to. A key is a property or one of these:
 * - `=x`: the string literal `x`.
 * - `type=x`: the member of a union that has this discriminant.
 * - `(0)`, `(1)`, `()`: the parameters and the result of a function.
 * - `#2`: a second member of the union has the enclosing property too, so that a rename in only one
 *   of them is noticed.
 *
 * Arrays, maps, records and promises have no key. Their content takes their place.
 */
interface Tree {
  [key: string]: Tree;
}

/** One step from an object type: its key in the tree, and the type that it leads to. */
type Edge = readonly [key: string, type: Type];

const discriminants = ['type', 'kind', 'what', 'cause'];

/** The node's own memory accounting is not for plugins, and its types lead to the whole core. */
const internalPart = '/router/memory';

/** A position in the tree that is still to be filled. */
interface Slot {
  readonly path: string;
  readonly tree: Tree;
  readonly frozen: Tree | undefined;
  /** The types that are described already, and so are not repeated here. */
  readonly described: Set<Type>;
}

/**
 * Reads the properties of the roots in `frozen-types.ts`: the form of `properties.json`. Peer and
 * stored types are described at each use. A plugin's types are used too often for that, so each is
 * described once: where `frozen` has it, or else at its shortest path.
 */
export function readProperties(frozen: unknown): Tree {
  const api = new API();
  try {
    const { program, checker } = api
      .createSnapshot({ openProjects: [resolve('tsconfig.json')] })
      .getProjects()[0]!;
    const source = program.getSourceFile(resolve('broker/test/compat/frozen-types.ts'))!;
    const groups = checker.getExportsOfModule(checker.getSymbolAtLocation(source)!);
    const root: Slot = { path: '', tree: {}, frozen: frozen as Tree, described: new Set() };
    const walker = new TypeWalker(checker);
    for (const group of groups) {
      walker.walk(checker.getDeclaredTypeOfSymbol(group), addSlot(root, group.name));
    }
    return withoutEmptySignatures(root.tree);
  } finally {
    api.close();
  }
}

function addSlot(parent: Slot, key: string): Slot {
  const tree: Tree = {};
  parent.tree[key] = tree;
  return {
    path: `${parent.path}/${key}`,
    tree,
    frozen: parent.frozen?.[key],
    described: parent.path.startsWith('/PluginTypes')
      ? parent.described
      : new Set(parent.described),
  };
}

const hasFrozenMembers = ({ frozen = {} }: Slot): boolean =>
  Object.keys(frozen).some((key) => !/^[=#]/.test(key));

/** Drops the parameters and results that lead to no name. */
function withoutEmptySignatures(tree: Tree): Tree {
  const entries = Object.entries(tree)
    .map(([key, child]) => [key, withoutEmptySignatures(child)] as const)
    .filter(([key, child]) => !key.startsWith('(') || Object.keys(child).length > 0);
  return Object.fromEntries(entries);
}

const isForeign = (name: Name | undefined): boolean =>
  name?.declarations.some(({ path }) => path.includes('/node_modules/')) ?? false;

class TypeWalker {
  readonly #checker: Checker;
  readonly #edges = new Map<Type, Edge[]>();
  readonly #variants = new Map<Type, Type[]>();
  /** The slots that the frozen file has not filled. They wait until all others are filled. */
  readonly #deferred: [readonly Type[], Slot][] = [];

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  walk(type: Type, slot: Slot): void {
    this.#fill([type], slot);
    while (this.#deferred.length > 0) {
      this.#fill(...this.#deferred.shift()!);
    }
  }

  /** Describes the union of `types` in a slot. */
  #fill(types: readonly Type[], slot: Slot): void {
    const variants = [...new Set(types.flatMap((type) => this.#variantsOf(type)))];
    for (const value of literalsOf(variants)) {
      slot.tree[`=${value}`] = {};
    }

    const objects = variants.filter(
      (type) => !type.isLiteralType() && this.#edgesOf(type).length > 0,
    );
    const isDescribed = objects.every((type) => slot.described.has(type));
    if ((isDescribed && !hasFrozenMembers(slot)) || slot.path.endsWith(internalPart)) {
      return;
    }
    for (const type of objects) {
      slot.described.add(type);
    }

    const tagged = objects.flatMap((type) =>
      this.#tagsOf(type, objects.length > 1).map((tag): Edge => [tag, type]),
    );
    for (const [tag, members] of grouped(tagged)) {
      this.#addMembers(members, addSlot(slot, tag), tag.split('=')[0]);
    }
    const untagged = objects.filter((type) => !tagged.some(([, member]) => member === type));
    this.#addMembers(untagged, slot);
  }

  #addMembers(objects: readonly Type[], parent: Slot, discriminant?: string): void {
    const edges = objects.flatMap((type) => this.#edgesOf(type));
    for (const [key, types] of grouped(edges.filter(([key]) => key !== discriminant))) {
      const slot = addSlot(parent, key);
      for (let count = 2; count <= types.length && !key.startsWith('('); count++) {
        slot.tree[`#${count}`] = {};
      }
      if (hasFrozenMembers(slot)) {
        this.#fill(types, slot);
      } else {
        this.#deferred.push([types, slot]);
      }
    }
  }

  /** The keys of a union's member, such as `type=ping`. Empty if it has no discriminant. */
  #tagsOf(type: Type, isInUnion: boolean): string[] {
    for (const name of discriminants) {
      const [, field] = this.#edgesOf(type).find(([key]) => key === name) ?? [];
      const values = field ? literalsOf(this.#variantsOf(field)) : [];
      if (values.length === 1 || (values.length > 1 && isInUnion)) {
        return values.map((value) => `${name}=${value}`);
      }
    }
    return [];
  }

  #variantsOf(type: Type): Type[] {
    if (!this.#variants.has(type)) {
      // A union may contain itself through an array.
      this.#variants.set(type, []);
      this.#variants.set(type, this.#readVariants(type));
    }
    return this.#variants.get(type)!;
  }

  /** The string literals and object types in a type, without unions and containers around them. */
  #readVariants(type: Type): Type[] {
    const checker = this.#checker;
    const within = (types: readonly Type[]) => types.flatMap((one) => this.#variantsOf(one));
    if (type.isUnionType()) {
      return within(type.getTypes());
    }
    if (type.flags & TypeFlags.Instantiable) {
      const constraint = checker.getBaseConstraintOfType(type);
      return within(constraint ? [constraint] : []);
    }
    if (type.isTypeReference() && (checker.isTupleType(type) || isForeign(type.getSymbol()))) {
      return within(checker.getTypeArguments(type));
    }
    if (type.isObjectType() || type.isIntersectionType()) {
      return [type, ...within(checker.getIndexInfosOfType(type).map((info) => info.valueType))];
    }
    return type.isStringLiteralType() ? [type] : [];
  }

  #edgesOf(type: Type): Edge[] {
    if (!this.#edges.has(type)) {
      this.#edges.set(type, this.#readEdges(type));
    }
    return this.#edges.get(type)!;
  }

  #readEdges(type: Type): Edge[] {
    const checker = this.#checker;
    const typeOf = (name: Name) => checker.getTypeOfSymbol(name)!;
    const properties = checker.getPropertiesOfType(type).filter(isPublic);
    const signatures = [SignatureKind.Call, SignatureKind.Construct]
      .flatMap((kind) => checker.getSignaturesOfType(type, kind))
      .filter(({ declaration }) => !declaration?.path.includes('/node_modules/'));
    return [
      ...properties.map((property): Edge => [memberName(property), typeOf(property)]),
      ...signatures.flatMap((signature): Edge[] => [
        ...signature.getParameters().map((name, index): Edge => [`(${index})`, typeOf(name)]),
        ['()', checker.getReturnTypeOfSignature(signature)!],
      ]),
    ];
  }
}

const literalsOf = (types: readonly Type[]): string[] =>
  types.flatMap((type) => (type.isStringLiteralType() ? [type.value] : [])).sort();

/** Groups the types of edges by key, sorted by key. */
function grouped(edges: readonly Edge[]): [string, Type[]][] {
  const groups = Map.groupBy(edges, ([key]) => key);
  return [...groups.keys()].sort().map((key) => [key, groups.get(key)!.map(([, type]) => type)]);
}
