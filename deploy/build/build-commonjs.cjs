// Compiles the SDK and `chasqui/testing` into dist/cjs/, for Jest and other programs that cannot
// load ES modules.
const { execFileSync } = require('node:child_process');
const { writeFileSync } = require('node:fs');
const { buildSync } = require('esbuild');

const options = [
  '--project',
  'deploy/build/tsconfig.commonjs.json',
  '--outDir',
  'dist/cjs',
  '--sourceMap',
  'false',
];
execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', ...options], {
  stdio: 'inherit',
});
writeFileSync('dist/cjs/package.json', '{ "type": "commonjs" }\n');
execFileSync(process.execPath, ['deploy/build/inline-text-library.cjs', 'dist/cjs', 'cjs'], {
  stdio: 'inherit',
});

// The test broker is found through `import.meta`, which CommonJS lacks. Unlike tsc, esbuild can
// give it a value.
const moduleUrl =
  "require('node:url').pathToFileURL(__dirname + '/../../../tui/testing/testing.js')";
buildSync({
  entryPoints: ['dist/tui/testing/testing.js'],
  outfile: 'dist/cjs/tui/testing/testing.js',
  format: 'cjs',
  platform: 'node',
  define: { 'import.meta.url': 'moduleUrl' },
  banner: { js: `'use strict';\nconst moduleUrl = ${moduleUrl};` },
});
