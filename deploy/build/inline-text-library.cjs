// Usage: inline-text-library.cjs DIRECTORY esm|cjs
//
// `@exodus/bytes` has only ES modules, which Jest cannot load. The SDK needs one small function of
// it. This script puts that function into the compiled copy of the SDK in DIRECTORY.
const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const { buildSync } = require('esbuild');

const [directory, format] = process.argv.slice(2);
const textFile = 'proto/shared/text/text-file.js';
const licence = readFileSync('node_modules/@exodus/bytes/LICENSE', 'utf8');

buildSync({
  entryPoints: [join('dist', textFile)],
  outfile: join(String(directory), textFile),
  bundle: true,
  format: format === 'cjs' ? 'cjs' : 'esm',
  platform: 'node',
  banner: { js: `/*! Contains a part of @exodus/bytes.\n\n${licence}*/` },
});
