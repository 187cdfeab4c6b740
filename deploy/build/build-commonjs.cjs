// Compiles the SDK and `chasqui/testing` into dist/cjs/, for Jest and other programs that cannot load ES modules.
const { execFileSync } = require('node:child_process');
const { readFileSync, writeFileSync } = require('node:fs');

const options = ['--project', 'deploy/build/tsconfig.commonjs.json', '--outDir', 'dist/cjs', '--sourceMap', 'false'];
execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', ...options], { stdio: 'inherit' });
writeFileSync('dist/cjs/package.json', '{ "type": "commonjs" }\n');
// CommonJS has no `import.meta`. The entry needs it to find the broker, so it gets the URL of its ES module.
const entry = 'dist/cjs/tui/testing/testing.js';
const url = "require('node:url').pathToFileURL(__dirname + '/../../../tui/testing/testing.js')";
writeFileSync(entry, readFileSync(entry, 'utf8').replace('import.meta.url', url));
