/** Opens a screen and makes it fail, so that a test can check that the terminal is restored. */
import { connect } from '../../client/client.ts';
import { runScreen } from '../terminal/run-screen.tsx';

const [url = '', what = ''] = process.argv.slice(2);

const failures: Readonly<Record<string, () => void>> = {
  exception: () => {
    throw new Error('something failed');
  },
  promise: () => void Promise.reject(new Error('nobody caught this')),
  nothing: () => void Promise.reject(),
  input: () => void process.stdin.push(null),
  output: () => void process.stdout.emit('error', new Error('write EIO')),
};
/** A context name that throws when it is drawn. */
const unshowable = Object.assign(new String('failing'), {
  toString: () => {
    throw new Error('this cannot be drawn');
  },
});

const client = await connect({ nodes: url });
const fail = failures[what];
if (fail !== undefined) {
  setTimeout(fail, 300);
}
try {
  await runScreen({
    client,
    contextName: what === 'drawing' ? (unshowable as never) : 'failing',
    note: () => {},
  });
  process.exit(0);
} catch (error) {
  console.log(`the program hears: ${(error as Error).message}`);
  process.exit(1);
}
