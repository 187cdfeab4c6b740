// Loaded before tests that run from the source. Node removes types by itself, but cannot read the
// screen's JSX.
import { execFileSync } from 'node:child_process';
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

// esbuild's own API would leave a process running, which the runner counts as a failure of the
// test.
const esbuild = fileURLToPath(
  import.meta.resolve(`@esbuild/${process.platform}-${process.arch}/bin/esbuild`),
);

registerHooks({
  load(url, context, nextLoad) {
    if (!url.endsWith('.tsx')) {
      return nextLoad(url, context);
    }
    const source = execFileSync(esbuild, [fileURLToPath(url), '--jsx=automatic'], {
      encoding: 'utf8',
    });
    return { format: 'module', source, shortCircuit: true };
  },
});
