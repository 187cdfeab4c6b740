// Reads .proto files with their imports. The library's own loader reads only UTF-8, and looks for
// an import only beside the importing file.
import { existsSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import type { IParserResult, Root } from 'protobufjs';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { fileTextOf } from '../../proto/shared/text/text-file.ts';
import { protobuf, protobufDirectory } from './decoder-libraries.ts';

/** Parses the files and their imports. Throws a sentence that names the file and its mistake. */
export function readProtoFiles(paths: readonly string[]): Root {
  const { Root, common } = protobuf();
  const root = new Root();
  const files = new Set(paths.map(realPathOf));
  const builtIn = new Set<string>();
  const missing = new Set<string>();

  for (const file of files) {
    const { imports = [], weakImports = [] } = parseFile(file, root);
    for (const name of [...imports, ...weakImports]) {
      const found = findImport(name, file);
      if (common.get(name)) {
        builtIn.add(name);
      } else if (found === undefined) {
        missing.add(name);
      } else {
        files.add(found);
      }
    }
  }

  // A missing import matters only if a type is missing too. Many imports define only options.
  try {
    return root.loadSync([...builtIn]);
  } catch (error) {
    throw new Error(
      missing.size > 0
        ? `Cannot find the import ${[...missing].join(', ')}. Run chasqui in the directory where that path begins.`
        : `${paths.join(', ')}: ${(error as Error).message}. Define or import it.`,
    );
  }
}

function realPathOf(typed: string): string {
  // No shell has expanded a path from a form.
  const path = resolve(typed.replace(/^~(?=\/)/, homedir));
  if (!existsSync(path) || !statSync(path).isFile()) {
    throw new Error(`There is no file ${path}. Name a .proto file.`);
  }
  return realpathSync(path);
}

function parseFile(file: string, root: Root): IParserResult {
  try {
    return protobuf().parse(fileTextOf(readSmallFile(file)), root, { keepCase: true });
  } catch (error) {
    const reason = (error as Error).message.slice(0, 200);
    throw new Error(`Cannot read ${file} as a .proto file: ${reason}.`);
  }
}

/** Looks for an import beside the importing file, above it, and in the working directory. */
function findImport(name: string, importer: string): string | undefined {
  return [...directoriesAbove(importer), '.', protobufDirectory()]
    .map((directory) => resolve(directory, name))
    .filter((path) => path !== importer && existsSync(path))
    .map(realPathOf)[0];
}

function directoriesAbove(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...directoriesAbove(parent)];
}
