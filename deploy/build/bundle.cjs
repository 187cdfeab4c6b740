// Joins the compiled program and its libraries into dist/bundle/. That saves a third of a start,
// because finding and linking a thousand modules is slow. tui/load-bundle.ts loads the result.
const { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } = require('node:fs');
const { SourceMap } = require('node:module');
const { dirname, relative, resolve, sep } = require('node:path');
const { build } = require('esbuild');

const directory = resolve('dist/bundle');
/**
 * The directory of all files but the plugins' entry. From here, broker/plugins/load-plugins.ts
 * finds `../plugin.js`.
 */
const programDirectory = resolve(directory, 'program');

/**
 * Libraries that stay in node_modules: they are native, read files beside them, or are loaded only
 * later.
 */
const external = [
  'better-sqlite3',
  'knex',
  'pg',
  'mysql2',
  'ink',
  'react',
  'yaml',
  '@peculiar/*',
  '@grpc/proto-loader',
];

/**
 * Makes `import.meta` name a module's own file in dist/, so that the module finds the files beside
 * it.
 * @type {import('esbuild').Plugin}
 */
const ownPaths = {
  name: 'own-paths',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, ({ path }) => {
      if (!path.startsWith(dirname(directory) + sep)) {
        return undefined;
      }
      const url = `new URL(${JSON.stringify(relative(programDirectory, path))}, import.meta.url)`;
      const filename = `require('node:url').fileURLToPath(${url})`;
      /** @type {Record<string, string>} */
      const values = {
        url: `${url}.href`,
        filename,
        dirname: `require('node:path').dirname(${filename})`,
      };
      const text = readFileSync(path, 'utf8');
      return {
        contents: text.replace(/import\.meta\.(url|filename|dirname)/g, (_, name) =>
          String(values[name]),
        ),
      };
    });
  },
};

/**
 * Replaces undici's entry with the parts that the SDK uses. The whole entry also loads `fetch`,
 * WebSockets, caches and mocks, which takes a fifth of a command's time. The build fails if the SDK
 * imports a name that is missing here.
 * @type {import('esbuild').Plugin}
 */
const smallUndici = {
  name: 'small-undici',
  setup({ onLoad }) {
    const contents = `
      import connect from './lib/api/api-connect.js';
      import Dispatcher from './lib/dispatcher/dispatcher.js';
      Dispatcher.prototype.connect = connect; // A proxy's tunnel is opened with this method.
      export { default as buildConnector } from './lib/core/connect.js';
      export { default as Pool } from './lib/dispatcher/pool.js';
      export { default as ProxyAgent } from './lib/dispatcher/proxy-agent.js';`;
    onLoad({ filter: /node_modules[\\/]undici[\\/]index\.js$/ }, () => ({ contents }));
  },
};

/**
 * Returns the code that loads one of Node's own modules. It goes through `globalThis`, because a
 * library may import `node:process` under the name `process`.
 * @param {string} module The module's name, in quotes.
 */
const loadingCode = (module) => `globalThis.process.getBuiltinModule(${module})`;

/**
 * Turns imports of Node's own modules into calls, on the same lines. An import reads every export
 * of the module, and so loads all that Node would load on demand: `node:http` even loads `fetch`.
 * @param {string} text
 */
function withLazyBuiltins(text) {
  return text.replace(
    /^import (?:\{([^}]*)\}|(?:\* as )?([\w$]+)) from ("node:[\w/]+");$/gm,
    (_, names, whole, module) => {
      const target = whole ?? `{${names.replaceAll(' as ', ': ')}}`;
      return `const ${target} = ${loadingCode(module)};`;
    },
  );
}

/**
 * Blanks each import of a chunk that takes no name from it, if an earlier import has already loaded
 * that chunk. esbuild lists all indirect imports in each entry, and Node resolves every one of them
 * again.
 * @param {string} text
 * @param {(chunk: string) => string} textOf
 */
function withoutRepeatedImports(text, textOf) {
  const imports = /^(import |\} from )"\.\/(chunk-\w+\.js)";$/gm;
  const loaded = new Set();
  /** @param {string} chunk */
  const load = (chunk) => {
    if (loaded.has(chunk)) {
      return;
    }
    loaded.add(chunk);
    for (const [, , next] of textOf(chunk).matchAll(imports)) {
      load(String(next));
    }
  };
  return text.replace(imports, (line, start, chunk) => {
    if (start === 'import ' && loaded.has(chunk)) {
      return '';
    }
    load(chunk);
    return line;
  });
}

/**
 * Lists where each line of a bundled file came from: an index into `sources`, and a line number.
 * @param {string} text
 * @param {import('node:module').SourceMapPayload} map
 */
function lineTable(text, map) {
  const { sources } = map;
  const indexes = new Map(sources.map((source, index) => [source, index]));
  const entries = new SourceMap(map);
  const lines = text.split('\n').map((line, number) => {
    const entry = entries.findEntry(number, line.search(/\S|$/));
    if (!('generatedLine' in entry) || entry.generatedLine !== number) {
      return 0;
    }
    return [indexes.get(entry.originalSource), entry.originalLine + 1];
  });
  return { sources, lines };
}

async function bundle() {
  const { outputFiles } = await build({
    entryPoints: {
      'program/run-cli': 'dist/tui/run-cli.js',
      plugin: 'dist/broker/plugin.js',
      // Tests start their nodes by this name.
      'program/node': 'dist/broker/main.js',
    },
    chunkNames: 'program/[name]-[hash]',
    outdir: directory,
    write: false,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    // Resolves packages as Node does. `npm start` does not install the files that only bundlers
    // would choose.
    conditions: [],
    external,
    plugins: [ownPaths, smallUndici],
    // CommonJS libraries need `require` for Node's own modules.
    banner: {
      js: `const require = ${loadingCode('"node:module"')}.createRequire(import.meta.url);`,
    },
    sourcemap: 'external',
    sourcesContent: false,
    logLevel: 'warning',
  });
  const texts = new Map(outputFiles.map(({ path, text }) => [path, text]));
  // The files go to another directory first, so that an interrupted build leaves no partial bundle.
  const draft = `${directory}.new`;
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(resolve(draft, 'program'), { recursive: true });
  // Node reads the nearest package.json at each import, and the project's own is long.
  writeFileSync(resolve(draft, 'package.json'), '{ "type": "module" }\n');
  /** @param {string} chunk */
  const textOf = (chunk) => String(texts.get(resolve(programDirectory, chunk)));
  for (const [path, bundled] of texts) {
    if (path.endsWith('.map')) {
      continue;
    }
    const text = withLazyBuiltins(withoutRepeatedImports(bundled, textOf));
    const file = resolve(draft, relative(directory, path));
    writeFileSync(file, text);
    writeFileSync(
      `${file}.lines`,
      JSON.stringify(lineTable(text, JSON.parse(String(texts.get(`${path}.map`))))),
    );
  }
  rmSync(directory, { recursive: true, force: true });
  renameSync(draft, directory);
}

bundle().catch((error) => {
  console.error(`chasqui: bundling failed: ${error.message}`);
  process.exit(1);
});
