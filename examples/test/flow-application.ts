import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../../tui/client/client.ts';
import { RunningExample, urlOf } from './running-example.ts';

/** The names of an album's pictures. */
const picturesOf = (id: string, count = 20): string[] =>
  Array.from({ length: count }, (_, index) => `${id}-${index}.jpg`);

/** The programs of the example `flow`, each in its own process. */
export class FlowApplication {
  readonly #env: NodeJS.ProcessEnv;
  readonly #programs: RunningExample[] = [];
  provider!: RunningExample;

  constructor(url: string, token: string) {
    this.#env = { CHASQUI_URL: url, CHASQUI_TOKEN: token };
  }

  async startProvider(env: NodeJS.ProcessEnv = {}): Promise<void> {
    this.provider = this.#start(['dist/examples/flow/provider.js'], { PORT: '0', ...env });
    this.#env.PROVIDER_URL = await urlOf(this.provider);
  }

  /** Starts the web server, and returns its address. */
  startSite(env: NodeJS.ProcessEnv = {}): Promise<string> {
    return urlOf(this.#start(['dist/examples/flow/site.js'], { PORT: '0', ...env }));
  }

  /** Starts the workers, with each key of `changes` in their source replaced by its value. */
  async startWorkers(changes: Readonly<Record<string, string>> = {}): Promise<RunningExample> {
    let source = readFileSync('dist/examples/flow/flow.js', 'utf8');
    for (const [text, changed] of Object.entries(changes)) {
      assert.ok(source.includes(text), `the example no longer has ${text}`);
      source = source.replace(text, changed);
    }

    const workers = this.#start(['--input-type=module', '--eval', source]);
    await workers.says(/^ready$/m);
    return workers;
  }

  /** The number of the provider's calls with this event. */
  calls(event: 'began' | 'finished' | 'aborted' | 'refused'): number {
    return this.provider.count(new RegExp(`^${event} `));
  }

  async untilCalls(event: Parameters<FlowApplication['calls']>[0], count: number): Promise<void> {
    const seen = () => this.#programs.map(({ output }) => output).join('\n');
    await waitUntil(`${count} calls: ${event}`, () => this.calls(event) >= count, {
      ...slowly,
      seen,
    });
  }

  [Symbol.dispose](): void {
    for (const program of this.#programs) {
      program.stop();
    }
  }

  #start(args: readonly string[], env: NodeJS.ProcessEnv = {}): RunningExample {
    const program = new RunningExample(process.execPath, args, { ...this.#env, ...env });
    this.#programs.push(program);
    return program;
  }
}

/** Sends an album for a tenant of the same name. Returns a function that awaits all thumbnails. */
export async function sendAlbum(chasqui: Chasqui, id: string, count?: number) {
  const files = picturesOf(id, count);
  const receipt = await chasqui
    .queue('albums')
    .send({ payload: { id, files }, dedupId: id, key: id });

  return async () => {
    const end = await chasqui.messages.ended(receipt.id, { timeoutMs: slowly.deadlineMs });
    assert.equal(
      end.result ?? end,
      files.map((file) => `small-${file}`),
    );
  };
}
