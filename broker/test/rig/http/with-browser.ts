import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { waitUntil } from '../wait-until.ts';

const quiet = [
  'gpu',
  'quic',
  'background-networking',
  'component-update',
  'sync',
  'extensions',
].map((feature) => `--disable-${feature}`);

/**
 * The options of a headless browser that keeps its profile in `directory` and can reach only this
 * machine.
 */
const chromiumOptions = (directory: string): string[] => [
  '--headless',
  '--no-first-run',
  // The API reference draws only the parts near the window.
  '--window-size=1280,1200',
  ...quiet,
  ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
  `--user-data-dir=${join(directory, 'profile')}`,
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
];

export interface Tab {
  /** Returns the value of a JavaScript expression in the page. Waits for a promise. */
  evaluate(expression: string): Promise<unknown>;
}

// biome-ignore lint/suspicious/noExplicitAny: each method of the protocol has its own result
type Ask = (method: string, params?: object, sessionId?: string) => Promise<any>;

/**
 * Speaks Chromium's DevTools protocol over its pipes: JSON messages, each followed by a zero byte.
 */
function devTools(input: Writable, output: Readable): Ask {
  const calls: PromiseWithResolvers<unknown>[] = [];
  let rest = '';
  output.setEncoding('utf8').on('data', (text: string) => {
    const messages = (rest + text).split('\0');
    rest = messages.pop()!;
    for (const { id, result, error } of messages.map((message) => JSON.parse(message))) {
      if (error === undefined) {
        calls[id]?.resolve(result);
      } else {
        calls[id]?.reject(new Error(error.message));
      }
    }
  });
  output.on('close', () => {
    for (const call of calls) {
      call.reject(new Error('Chromium has ended'));
    }
  });
  // The open calls report the end.
  for (const pipe of [input, output]) {
    pipe.on('error', () => {});
  }
  return (method, params, sessionId) => {
    const id = calls.push(Promise.withResolvers()) - 1;
    input.write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    return calls[id]!.promise;
  };
}

async function openTab(ask: Ask, url: string): Promise<Tab> {
  const { targetId } = await ask('Target.createTarget', { url: 'about:blank' });
  const { sessionId } = await ask('Target.attachToTarget', { targetId, flatten: true });
  await ask('Page.navigate', { url }, sessionId);
  return {
    async evaluate(expression) {
      const params = { expression, awaitPromise: true, returnByValue: true };
      const { result, exceptionDetails } = await ask('Runtime.evaluate', params, sessionId);
      if (exceptionDetails !== undefined) {
        throw new Error(result.description);
      }
      return result.value;
    },
  };
}

/**
 * Runs headless Chromium, which can reach only this machine. `body` gets a function that opens a
 * tab.
 */
export function withBrowser<T>(
  body: (open: (url: string) => Promise<Tab>) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    // The tabs share one process, which saves seconds.
    const options = [
      ...chromiumOptions(directory),
      '--remote-debugging-pipe',
      '--process-per-site',
    ];
    const browser = spawn('chromium', options, {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
    });
    const ended = once(browser, 'close');
    const ask = devTools(browser.stdio[3] as Writable, browser.stdio[4] as Readable);
    try {
      return await body((url) => openTab(ask, url));
    } finally {
      ask('Browser.close').catch(() => {});
      await ended;
    }
  });
}

/**
 * Opens a page, and returns its text once that contains all of `wanted`. Scripts may draw a page at
 * any time.
 */
export function pageShowing(url: string, wanted: readonly string[]): Promise<string> {
  return withBrowser(async (open) => {
    const tab = await open(url);
    let text = '';
    const isShown = async () => {
      text = String(await tab.evaluate('document.body.innerHTML'))
        .replace(/<(script|style)[^>]*>[\s\S]*?<\/\1>/g, '')
        .replace(/<[^>]+>/g, ' ')
        .replace(/\s+/g, ' ');
      return wanted.every((one) => text.includes(one));
    };
    await waitUntil(`the page shows ${wanted.join(', ')}`, isShown, {
      everyMs: 500,
      seen: () => text.slice(0, 2000),
    });
    return text;
  });
}
