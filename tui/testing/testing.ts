// The entry `chasqui/testing`. It runs in the user's test process, and in Jest as CommonJS.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { type Chasqui, ChasquiError, connect, type Queue } from '../client/client.ts';
import { pollUntil } from '../commands/up/poll-until.ts';

/** The name of a queue, or the handle of a queue or subscription. */
type GroupOrName =
  string | Pick<ReturnType<Chasqui['queue' | 'subscription']>, 'name' | 'info' | 'why'>;

export interface TestBroker extends AsyncDisposable {
  /** A client that is logged in as admin. */
  readonly client: Chasqui;
  /** The address of the broker's REST API. */
  readonly url: string;
  /** A token with all permissions to all queues and topics, for the program under test. */
  readonly token: string;
  /** The variables with which `connect()` and the command `chasqui` find this broker. */
  readonly env: { readonly CHASQUI_URL: string; readonly CHASQUI_TOKEN: string };
  /**
   * Waits until no message is ready, leased or scheduled, and returns the counts.
   * @throws (rejects with) ChasquiError `timed_out` after `timeoutMs`, by default 30 s. Its message
   * says why.
   */
  untilEmpty(
    queue: GroupOrName,
    options?: { readonly timeoutMs?: number },
  ): Promise<Queue['counts']>;
  /** Stops the broker cleanly, and starts it again with the same address and data. */
  restart(): Promise<void>;
  /** Closes `client`, stops the broker and deletes its data. */
  stop(): Promise<void>;
}

/**
 * Starts an empty broker in a child process. The broker and its data are removed when this process
 * ends.
 */
export async function startTestBroker(): Promise<TestBroker> {
  const keeper = startKeeper();
  const { url, refreshToken } = await keeper.started();
  const client = await connect({ nodes: url, refreshToken, learnNodes: false });
  const { token } = await client.tokens.create({
    name: 'test',
    rights: ['publish', 'consume', 'admin'],
  });
  const stop = () => client.close().finally(keeper.stop);
  return {
    client,
    url,
    token,
    env: { CHASQUI_URL: url, CHASQUI_TOKEN: token },
    restart: keeper.restart,
    stop,
    [Symbol.asyncDispose]: stop,
    untilEmpty: (queue, { timeoutMs = 30_000 } = {}) =>
      untilEmpty(typeof queue === 'string' ? client.queue(queue) : queue, timeoutMs),
  };
}

/** Starts keep-broker.ts. It keeps this process alive only while a caller waits for it. */
function startKeeper() {
  const child = spawn(
    process.execPath,
    [fileURLToPath(new URL('keep-broker.js', import.meta.url))],
    {
      // The options of a test runner, such as loaders and coverage, are not meant for the broker.
      env: { ...process.env, NODE_OPTIONS: '', NODE_V8_COVERAGE: '' },
      stdio: ['pipe', 'pipe', 'inherit'],
      detached: true,
    },
  );
  child.stdin.on('error', () => {}); // `started` reports a keeper that has ended.
  const ended = once(child, 'exit');
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const output = child.stdout as Socket;
  let waiting = 0;
  const started = async (): Promise<{ url: string; refreshToken: string }> => {
    if (waiting++ === 0) {
      output.ref();
    }
    const { value = '{"error":"Its process has ended."}' } = await lines.next();
    if (--waiting === 0) {
      output.unref();
    }
    const { error, ...broker } = JSON.parse(value);
    if (error === undefined) {
      return broker;
    }
    throw new ChasquiError('unreachable', { detail: `The test broker did not start. ${error}` });
  };
  const restart = async (): Promise<void> => {
    child.stdin.write('\n');
    await started();
  };
  const stop = async (): Promise<void> => {
    child.ref();
    child.stdin.end();
    await ended;
  };
  child.unref();
  return { started, restart, stop };
}

async function untilEmpty(
  group: Exclude<GroupOrName, string>,
  timeoutMs: number,
): Promise<Queue['counts']> {
  // A signal measures the time, because a test may fake `performance.now()`.
  const late = AbortSignal.timeout(timeoutMs);
  const check = async () => {
    const { counts } = await group.info();
    const { ready, leased, scheduled } = counts;
    if (ready + leased + scheduled === 0) {
      return counts;
    }
    if (!late.aborted) {
      return undefined;
    }
    const why = (await group.why()).map(({ sentence }) => sentence).join(' ');
    const left = `${ready} ready, ${leased} leased, ${scheduled} scheduled`;
    throw new ChasquiError('timed_out', {
      detail: `${group.name} is not empty after ${timeoutMs} ms: ${left}. ${why}`,
    });
  };
  return (await pollUntil(check, {
    deadlineMs: Number.POSITIVE_INFINITY,
    signal: new AbortController().signal,
  }))!;
}
