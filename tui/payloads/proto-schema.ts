import type { NamespaceBase, Type } from 'protobufjs';
import { protobuf } from './decoder-libraries.ts';
import { readProtoFiles } from './proto-files.ts';

const namesShownMax = 8;

/** The name of a message type with its package, such as `shop.Order`. */
export const typeName = ({ fullName }: Type): string => fullName.slice(1);

/** The message types of the user's .proto files. */
export class ProtoSchema {
  readonly paths: readonly string[];
  readonly #types: readonly Type[];
  /** The types that are neither nested nor Protobuf's own. */
  readonly #mainTypes: readonly Type[];

  /** Reads the files. Throws a sentence if they are wrong. */
  constructor(paths: readonly string[]) {
    this.paths = paths;
    this.#types = typesIn(readProtoFiles(paths));
    this.#mainTypes = this.#types.filter(
      ({ parent, fullName }) =>
        !(parent instanceof protobuf().Type) && !fullName.startsWith('.google.protobuf.'),
    );
    if (this.#mainTypes.length === 0) {
      throw new Error(`There is no message in ${paths.join(', ')}. Name the file that defines it.`);
    }
  }

  /**
   * Finds a type by its full name, or by an end of it that no other type has. Without a name, it
   * finds the only type. Undefined if none or several fit.
   */
  find(name: string | undefined): Type | undefined {
    const fitting = this.#fitting(name);
    return fitting.length === 1 ? fitting[0] : undefined;
  }

  /** Finds a type as `find` does, or throws a sentence that lists the choices. */
  mustFind(name: string | undefined): Type {
    const fitting = this.#fitting(name);
    if (fitting.length === 1) {
      return fitting[0]!;
    }

    const problem = fitting.length === 0 ? `There is no message ${name}.` : 'Several messages fit.';
    const names = (fitting.length === 0 ? this.#mainTypes : fitting).map(typeName);
    const more = names.length > namesShownMax ? ' and more' : '';
    throw new Error(`${problem} Choose from ${names.slice(0, namesShownMax).join(', ')}${more}.`);
  }

  #fitting(name: string | undefined): readonly Type[] {
    if (name === undefined) {
      return this.#mainTypes;
    }
    const end = name.replace(/^\.?/, '.');
    const exact = this.#types.filter(({ fullName }) => fullName === end);
    return exact.length > 0 ? exact : this.#types.filter(({ fullName }) => fullName.endsWith(end));
  }
}

function typesIn({ nestedArray }: NamespaceBase): Type[] {
  const { Namespace, Type } = protobuf();
  return nestedArray.flatMap((nested) => {
    if (nested instanceof Type) {
      return [nested, ...typesIn(nested)];
    }
    return nested instanceof Namespace ? typesIn(nested) : [];
  });
}
