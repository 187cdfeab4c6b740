import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import { withZooKeeper, type ZooKeeperEnsemble } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { registerUser } from '../rig/test-users.ts';
import { patienceMs, slowly, waitUntil } from '../rig/wait-until.ts';

const program = resolve('dist/tui/main.js');
const queues = Array.from({ length: 16 }, (_, index) => `q${index}`);
/** The delay between two rounds of `keepBusy`, which leaves CPU for the commands under test. */
const busyDelayMs = 500;

/** One `chasqui serve`. */
export class Served {
  output = '';
  readonly address: string;
  readonly #child: ChildProcess;

  constructor(args: readonly string[], address: string, home: string, main = program) {
    this.address = address;
    const env = { ...process.env, HOME: home, CHASQUI_NODE_REGISTRATION: 'open' };
    this.#child = spawn(process.execPath, [main, 'serve', '--listen', address, ...args], {
      env,
      stdio: 'pipe',
    });
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.output += text;
      });
    }
  }

  get runs(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Waits until the node is ready. Fails if its process ends. */
  async ready(): Promise<void> {
    await waitUntil(
      'the node is ready',
      async () => !this.runs || (await fetch(`${this.address}/readyz`)).ok,
      slowly,
    );
    assert.ok(this.runs, this.output);
  }

  /** Waits until `/readyz` gives a matching reason, and returns it. Fails if the process ends. */
  async waits(reason: RegExp): Promise<string> {
    const said = await waitUntil(
      `the node waits: ${reason}`,
      async () => {
        if (!this.runs) {
          return this.output;
        }
        const body = (await (await fetch(`${this.address}/readyz`)).json()) as { reason?: string };
        return reason.test(body.reason ?? '') && body.reason;
      },
      slowly,
    );
    assert.ok(this.runs, this.output);
    return said;
  }

  /** Runs `work` while the process is frozen. */
  frozen(work: () => void): void {
    this.#child.kill('SIGSTOP');
    try {
      work();
    } finally {
      this.#child.kill('SIGCONT');
    }
  }

  /** Waits until the process ends, and returns its exit code. */
  async ended(signal?: NodeJS.Signals): Promise<number | null> {
    const closed = this.runs && once(this.#child, 'close');
    if (signal !== undefined) {
      this.#child.kill(signal);
    }
    await closed;
    return this.#child.exitCode;
  }
}

/** A cluster of real nodes that is run by its commands, with a ledger of the confirmed messages. */
export class Operator {
  readonly directory: string;
  readonly nodes = new Map<string, Served>();
  /** Queue → the payloads that were confirmed. */
  readonly confirmed = new Map<string, string[]>(queues.map((queue) => [queue, []]));
  ensemble: ZooKeeperEnsemble;
  /** The parent of the nodes' data directories. */
  machines: string;
  token = '';
  /** The program that the nodes run from their next start on. Undefined for this release. */
  program: string | undefined;
  #sent = 0;

  constructor(directory: string, ensemble: ZooKeeperEnsemble) {
    this.directory = directory;
    this.machines = directory;
    this.ensemble = ensemble;
    mkdirSync(join(directory, 'etc'));
    writeFileSync(join(directory, 'etc/cluster.secret'), 'a secret of tests\n');
    installProgram(join(directory, 'bin'), process.cwd());
    this.setZooKeeper(ensemble);
  }

  get names(): string[] {
    return [...this.nodes.keys()].sort();
  }

  /** The options that name the cluster, as the manual gives them. */
  get access(): string[] {
    const etc = join(this.directory, 'etc');
    return [
      '--config',
      join(etc, 'chasqui.env'),
      '--cluster-secret-file',
      join(etc, 'cluster.secret'),
    ];
  }

  setZooKeeper(ensemble: ZooKeeperEnsemble, path = '/chasqui'): void {
    this.ensemble = ensemble;
    writeFileSync(
      join(this.directory, 'etc/chasqui.env'),
      `CHASQUI_NODE_COORDINATOR=${ensemble.url(path)}\n`,
    );
  }

  node(name: string): Served {
    return this.nodes.get(name)!;
  }

  data(name: string): string {
    return join(this.machines, name);
  }

  /** Starts a node's process at its old address, and does not wait for it. Later options win. */
  async launch(name: string, ...more: string[]): Promise<Served> {
    const address = this.nodes.get(name)?.address ?? `http://127.0.0.1:${(await freePorts(1))[0]}`;
    const own = ['--node', name, '--data', this.data(name), '--peer-listen', '127.0.0.1:0'];
    const args = [...this.access, ...own, ...more];
    this.nodes.set(name, new Served(args, address, this.directory, this.program));
    return this.node(name);
  }

  /** Starts these nodes, and waits until they are ready. */
  async start(names: readonly string[], ...more: string[]): Promise<void> {
    for (const name of names) {
      await this.launch(name, ...more);
    }
    await this.ready(names);
  }

  async ready(names: readonly string[] = this.names): Promise<void> {
    await Promise.all(names.map((name) => this.node(name).ready()));
  }

  async stop(names: readonly string[], signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await Promise.all(names.map((name) => this.node(name).ended(signal)));
  }

  /** Founds a cluster of `count` nodes, with four partitions, a user and the queues. */
  async found(count: number, ...more: string[]): Promise<void> {
    const names = Array.from({ length: count }, (_, index) => `n${index + 1}`);
    await this.start(names, '--expect-nodes', String(count), '--partitions', '4', ...more);
    this.token = await registerUser(this.node('n1').address);
    await using client = await this.client();
    for (const queue of queues) {
      await client.queues.create({ name: queue });
    }
    await this.inSync();
  }

  client(): Promise<Chasqui> {
    const nodes = [...this.nodes.values()].filter(({ runs }) => runs).map(({ address }) => address);
    return connect({ nodes, token: this.token, timeoutMs: patienceMs });
  }

  /** Waits until every partition has a leader and all its replicas. */
  async inSync(): Promise<void> {
    await using client = await this.client();
    await waitUntil(
      'all replicas are in sync',
      async () => (await client.cluster()).underReplicated === 0,
    );
  }

  /** Sends `count` messages to each queue, and records them once they are confirmed. */
  async send(count: number, to: readonly string[] = queues): Promise<void> {
    await using client = await this.client();
    const sendOne = async (queue: string) => {
      const payload = `m${this.#sent++}`;
      await client.queue(queue).send({ payload });
      this.confirmed.get(queue)!.push(payload);
    };
    await Promise.all(to.flatMap((queue) => Array.from({ length: count }, () => sendOne(queue))));
  }

  /**
   * Sends, and acks some messages, until `signal` aborts. Returns the payloads that may have been
   * acked.
   */
  async keepBusy(signal: AbortSignal): Promise<Set<unknown>> {
    const settled = new Set<unknown>();
    await using client = await this.client();
    while (!signal.aborted) {
      await this.send(1);
      for (const queue of queues.slice(0, 3)) {
        for await (const message of client.queue(queue).receive()) {
          settled.add(message.json());
          await message.ack();
          break;
        }
      }
      await sleep(busyDelayMs);
    }
    return settled;
  }

  /** Returns the sorted payloads of the messages that wait in a queue. */
  async waiting(queue: string): Promise<string[]> {
    await using client = await this.client();
    const payloads: string[] = [];
    let cursor: string | undefined;
    do {
      const page = await waitUntil(`${queue} is served`, () =>
        client.queue(queue).browse({ ...(cursor && { cursor }) }),
      );
      payloads.push(...page.messages.map(({ payload }) => payload as string));
      cursor = page.cursor;
    } while (cursor !== undefined);
    return payloads.sort();
  }

  /** Fails unless each queue holds exactly its confirmed messages, each once. */
  async expectAll(of: readonly string[] = queues): Promise<void> {
    for (const queue of of) {
      assert.equal(await this.waiting(queue), this.confirmed.get(queue)!.toSorted(), queue);
    }
  }

  /** Restarts ZooKeeper without its data, or with a copy of it. */
  async replaceZooKeeperData(copy?: string): Promise<void> {
    const [server] = this.ensemble.servers;
    await server!.kill();
    rmSync(server!.data, { recursive: true });
    if (copy !== undefined) {
      cpSync(copy, server!.data, { recursive: true });
    }
    await server!.restart();
  }

  /** Copies ZooKeeper's data, and returns the directory of the copy. */
  copyZooKeeperData(name: string): string {
    cpSync(this.ensemble.servers[0]!.data, join(this.directory, name), { recursive: true });
    return join(this.directory, name);
  }

  /** Runs a command, and returns its exit code, its JSON lines and its errors. */
  // biome-ignore lint/suspicious/noExplicitAny: tests look into responses of every shape
  chasqui(...args: string[]): Promise<{ exitCode: number; rows: any[]; errors: string }> {
    return new Promise((done) => {
      const options = { cwd: this.directory, env: { ...process.env, HOME: this.directory } };
      execFile(process.execPath, [program, ...args], options, (error, out, errors) => {
        const rows = out.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
        done({ exitCode: Number(error?.code ?? 0), rows, errors });
      });
    });
  }

  recover(...more: string[]) {
    return this.chasqui('cluster', 'recover', ...this.access, '--yes', ...more);
  }

  /**
   * Runs the commands in a section of the manual on the machine of `node`. `choose` selects and
   * adapts them.
   */
  async follow(
    page: string,
    heading: string,
    node: string,
    choose = (command: string): string | undefined => command,
  ) {
    const commands = commandsOf(`docs/${page}.md`).flatMap((one) => {
      const command = one.section.endsWith(`: ${heading}`) ? choose(one.command) : undefined;
      return command === undefined ? [] : [{ ...one, command }];
    });
    assert.ok(commands.length > 0, `${page}.md has no commands to run under "${heading}".`);

    const env = { PATH: `${this.directory}/bin:${process.env.PATH}`, HOME: this.directory };
    const here = (text: string) =>
      text
        .replaceAll('/etc/chasqui', join(this.directory, 'etc'))
        .replace('/var/lib/chasqui', this.data(node));
    await withShell({ directory: this.directory, env, terminal: true }, (shell) =>
      runCommands(shell, commands, here),
    );
  }
}

/** Runs `body` with a ZooKeeper and an operator. Prints the nodes' logs if it fails. */
export function withOperator<T>(
  body: (operator: Operator) => Promise<T>,
  withEnsemble = (use: (ensemble: ZooKeeperEnsemble) => Promise<T>) =>
    withZooKeeper({ tickMs: 500 }, use),
): Promise<T> {
  return withEnsemble((ensemble) =>
    withTemporaryDirectory(async (directory) => {
      const operator = new Operator(directory, ensemble);
      try {
        return await body(operator);
      } catch (error) {
        for (const [name, { output }] of operator.nodes) {
          console.error(`${name} said:\n${output.slice(-6_000)}`);
        }
        throw error;
      } finally {
        await operator.stop(operator.names, 'SIGKILL');
      }
    }),
  );
}
