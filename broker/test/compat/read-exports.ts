import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  API,
  type Checker,
  ModifierFlags,
  type Symbol as Name,
  SymbolFlags,
  type Type,
  TypeFlags,
} from 'typescript/sync';

/**
 * Reads the names that each entry of the package exports, types included: the form of
 * `exports.json`. `value` lists the members of a name that exists at run time, and `type` those of
 * a type or an instance.
 */
export async function readExports(): Promise<Record<string, unknown>> {
  const entries: Record<string, { default?: string }> = JSON.parse(
    readFileSync('package.json', 'utf8'),
  ).exports;
  const api = new API();
  try {
    const { program, checker } = api
      .createSnapshot({ openProjects: [resolve('tsconfig.json')] })
      .getProjects()[0]!;
    const found: Record<string, unknown> = {};
    for (const [entry, { default: compiled }] of Object.entries(entries)) {
      if (compiled === undefined) {
        continue;
      }
      const values = await import(pathToFileURL(compiled).href);
      const source = program.getSourceFile(
        resolve(compiled.replace(/^\.\/dist\/(.*)\.js$/, '$1.ts')),
      )!;
      const names = checker.getExportsOfModule(checker.getSymbolAtLocation(source)!);
      found[entry] = Object.fromEntries(
        names.map((one) => [one.name, describeExport(checker, one, one.name in values)]),
      );
    }
    return found;
  } finally {
    api.close();
  }
}

function describeExport(checker: Checker, exported: Name, isValue: boolean): unknown {
  const name = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const type = name.flags & SymbolFlags.Type ? checker.getDeclaredTypeOfSymbol(name) : undefined;
  return {
    ...(type && { type: membersOf(checker, type) }),
    ...(isValue && { value: membersOf(checker, checker.getTypeOfSymbol(name)!) }),
    ...(exported.name === 'Chasqui' && { parts: partsOf(checker, type!) }),
  };
}

/**
 * The members of a client's fields, such as `chasqui.queues`. Their classes are not exported by
 * name.
 */
function partsOf(checker: Checker, client: Type): Record<string, string[]> {
  const fields = checker.getPropertiesOfType(client).filter(isPublic);
  const parts = fields.map(
    (field) => [field.name, membersOf(checker, checker.getTypeOfSymbol(field)!)] as const,
  );
  return Object.fromEntries(parts.filter(([, members]) => members.length > 0));
}

function membersOf(checker: Checker, type: Type): string[] {
  if (!(type.flags & (TypeFlags.Object | TypeFlags.Intersection))) {
    return [];
  }
  const members = checker.getPropertiesOfType(type).filter(isPublic);
  return members.map(memberName).sort();
}

/** The name of a member, without the number that the compiler gives to a symbol key. */
export const memberName = ({ name }: Name): string => name.replace(/^__@(\w+)@\d+$/, 'Symbol.$1');

/**
 * Whether programs may use a member. Members from the language's library, such as those of `Error`,
 * do not count.
 */
export function isPublic({ name, declarations: [declaration] }: Name): boolean {
  if (/#|^prototype$/.test(name) || declaration?.path.includes('/node_modules/')) {
    return false;
  }
  const { modifierFlags = 0 } = (declaration?.resolve() ?? {}) as { modifierFlags?: number };
  return (modifierFlags & ModifierFlags.NonPublicAccessibilityModifier) === 0;
}
