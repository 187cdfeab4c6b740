import { cpSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import {
  manifest,
  packDirectory,
  readCompiled,
  runProgram,
  toJson,
  writeFile,
} from './packaging-steps.ts';

/** The package's entry points, each with its name in the repository's own `exports`. */
const entryNames = { '.': './client', './browser': './browser' };

/** Each entry point with its module: a path in the repository, without extension. */
const entries = Object.entries(entryNames).map(
  ([entry, name]) =>
    [entry, manifest.exports[name]!.default.replace(/^\.\/dist\/|\.js$/g, '')] as const,
);
const entryModules = entries.map(([, module]) => module);

const relativeImport = /(?:\bfrom |\bimport[ (])(["'])(\.[^"']*)\.[jt]s\1/g;

/**
 * Packs `chasqui-client`: the modules that its entry points import, as ES modules and as CommonJS,
 * with types.
 */
export async function packClient(work: string, file: string): Promise<void> {
  const directory = join(work, 'client', 'package');
  const commonJs = join(work, 'commonjs');
  await runProgram(
    process.execPath,
    'node_modules/typescript/bin/tsc',
    '-p',
    'deploy/build/tsconfig.commonjs.json',
    '--outDir',
    commonJs,
  );
  for (const module of importedModules('.js')) {
    writeFile(join(directory, 'esm', `${module}.js`), readCompiled(`dist/${module}.js`));
    writeFile(join(directory, 'cjs', `${module}.js`), readCompiled(join(commonJs, `${module}.js`)));
  }
  for (const format of ['esm', 'cjs']) {
    await runProgram(
      process.execPath,
      'deploy/build/inline-text-library.cjs',
      join(directory, format),
      format,
    );
    for (const module of importedModules('.d.ts')) {
      writeFile(join(directory, format, `${module}.d.ts`), standaloneTypes(module));
    }
    cpSync(
      'dist/deploy/release/typebox-type-stubs.d.ts',
      join(directory, format, 'schema-types.d.ts'),
    );
  }
  writeFile(join(directory, 'cjs/package.json'), toJson({ type: 'commonjs' }));
  writeFile(join(directory, 'package.json'), toJson(clientManifest()));
  cpSync('deploy/release/client-readme.md', join(directory, 'README.md'));
  cpSync('LICENSE', join(directory, 'LICENSE'));
  await packDirectory(directory, file);
}

/**
 * Lists the entry modules and all that they import, following either the compiled code or the
 * declarations.
 */
function importedModules(extension: '.js' | '.d.ts'): Set<string> {
  const modules = new Set(entryModules);
  for (const module of modules) {
    // Comments may contain examples with imports.
    const code = readFileSync(`dist/${module}${extension}`, 'utf8').replace(
      /^\s*(?:\/\/|\/?\*).*$/gm,
      '',
    );
    for (const [, , path] of code.matchAll(relativeImport)) {
      modules.add(join(dirname(module), path!));
    }
  }
  return modules;
}

/**
 * Returns a module's declarations, changed so that they need neither TypeBox nor @types/node. Types
 * from Node and undici appear only in classes that the entry points do not export.
 */
function standaloneTypes(module: string): string {
  const schemaTypes = `'./${relative(dirname(module), 'schema-types.js')}'`;
  const namesIn = (list: string) =>
    list.split(',').map((name) => name.trim().replace(/^type /, ''));
  const importSchemaTypes = (_: string, list: string) => {
    const names = namesIn(list).filter((name) => name !== 'Type');
    return `import type { ${names.join(', ')} } from ${schemaTypes};\nimport type * as Type from ${schemaTypes};`;
  };
  const declareUnknown = (_: string, list: string) =>
    `type ${namesIn(list).join(' = unknown;\ntype ')} = unknown;`;
  const text = readFileSync(`dist/${module}.d.ts`, 'utf8')
    .replace(relativeImport, (found) => found.replace(/\.ts(?=["']$)/, '.js'))
    .replace(/^import (?:type )?\{(.*)\} from 'typebox';$/gm, importSchemaTypes)
    .replaceAll('import("typebox")', `import(${schemaTypes})`)
    .replace(/^import (?:type )?\{(.*)\} from '(?:undici|node:).*';$/gm, declareUnknown)
    .replace(/\bBuffer\b/g, 'Uint8Array')
    // A class with hidden members fits only itself. Without them, the client of `chasqui/testing`
    // fits too.
    .replace(/^ *(?:#private|(?:private|protected) (?!constructor).*);\n/gm, '');
  const libraries = '/// <reference lib="es2022" />\n/// <reference lib="esnext.disposable" />\n';
  return entryModules.includes(module) ? libraries + text : text;
}

function clientManifest(): object {
  const conditions = (module: string) => ({
    import: { types: `./esm/${module}.d.ts`, default: `./esm/${module}.js` },
    // Node requires the ES modules, so a program has one copy of each class, and `instanceof`
    // works. The CommonJS build is for Jest.
    require: {
      types: `./cjs/${module}.d.ts`,
      'module-sync': `./esm/${module}.js`,
      default: `./cjs/${module}.js`,
    },
  });
  const [main, ...others] = entries;
  return {
    name: 'chasqui-client',
    version: manifest.version,
    description: 'The SDK of the Chasqui message broker',
    keywords: [
      'chasqui',
      'sdk',
      'message-broker',
      'message-queue',
      'job-queue',
      'worker',
      'pubsub',
    ],
    license: manifest.license,
    type: 'module',
    engines: manifest.engines,
    exports: {
      ...Object.fromEntries(entries.map(([entry, module]) => [entry, conditions(module)])),
      './package.json': './package.json',
    },
    // For tools that do not read `exports`, such as TypeScript with the resolution node10.
    main: `./cjs/${main![1]}.js`,
    types: `./cjs/${main![1]}.d.ts`,
    typesVersions: {
      '*': Object.fromEntries(
        others.map(([entry, module]) => [entry.slice(2), [`cjs/${module}.d.ts`]]),
      ),
    },
    dependencies: { undici: manifest.dependencies.undici },
  };
}
