import { join } from 'node:path';
import { freePorts } from '../../broker/test/rig/network/free-ports.ts';
import { type NodeProcess, withNodeProcess } from '../../broker/test/rig/with-node-process.ts';
import { WrongClock } from '../../broker/test/rig/wrong-clock.ts';
import { type Chasqui, connect } from '../../tui/client/client.ts';
import { RunningExample } from './running-example.ts';

type Permission = 'publish' | 'consume' | 'admin';
type Addresses = [rest: string, mqtt: string];

/** A program and its arguments. */
export type Command = readonly [program: string, ...args: string[]];

/** Returns the command that runs a compiled example. */
export const example = (name: string, ...args: string[]): Command => [
  process.execPath,
  `dist/examples/${name}/${name}.js`,
  ...args,
];

/**
 * A closed broker on which recipes run as the user `ana`. She is no admin, and has only the
 * permissions that a test allows.
 */
export class FailureRig {
  readonly admin: Chasqui;
  readonly addresses: Addresses;
  readonly #node: NodeProcess;
  readonly #recipes: RunningExample[] = [];
  /** The token that recipes get. */
  token = '';

  constructor(node: NodeProcess, addresses: Addresses, admin: Chasqui) {
    this.#node = node;
    this.addresses = addresses;
    this.admin = admin;
  }

  /**
   * Grants permissions to the user, and gives later recipes a token with only these permissions.
   */
  async allow(pattern: string, ...rights: Permission[]): Promise<void> {
    await this.admin.grants.put('ana', pattern, rights);
    await using ana = await connect({ nodes: this.#node.address, token: this.#node.token });
    this.token = (await ana.tokens.create({ name: 'recipe', pattern, rights })).token;
  }

  /** Returns a client with the recipes' token. */
  connect(): Promise<Chasqui> {
    return connect({ nodes: this.#node.address, token: this.token });
  }

  start([program, ...args]: Command, env: NodeJS.ProcessEnv = {}): RunningExample {
    const recipe = new RunningExample(program, args, {
      PATH: process.env.PATH,
      HOME: this.#node.data,
      CHASQUI_URL: this.#node.address,
      CHASQUI_TOKEN: this.token,
      ...env,
    });
    this.#recipes.push(recipe);
    return recipe;
  }

  /** Ends the node with a signal, runs `meanwhile`, and starts the node again. */
  async restart<T>(signal: 'SIGTERM' | 'SIGKILL', meanwhile?: () => Promise<T>): Promise<T> {
    await this.#node.kill(signal);
    const result = await meanwhile?.();
    await this.#node.restart({ listen: this.addresses });
    return result as T;
  }

  /** Kills the node, and starts it with a clock that is ahead. Needs the package libfaketime. */
  restartLater(seconds: number): Promise<void> {
    this.#node.environment = new WrongClock(join(this.#node.data, 'clock'), seconds).environment;
    return this.restart('SIGKILL');
  }

  /** The output of all recipes. */
  get output(): string {
    return this.#recipes.map(({ output }) => output).join('\n');
  }

  [Symbol.dispose](): void {
    for (const recipe of this.#recipes) {
      recipe.stop();
    }
  }
}

/** Runs `body` with a closed broker. Prints the output of the recipes if `body` fails. */
export async function withFailureRig(body: (rig: FailureRig) => Promise<void>): Promise<void> {
  const [rest, mqtt] = await freePorts(2);
  const listen: Addresses = [`http://127.0.0.1:${rest}`, `mqtt://127.0.0.1:${mqtt}`];

  await withNodeProcess({ listen, webhookAllow: ['127.0.0.1'] }, async (node) => {
    const options = { nodes: node.address, token: node.adminToken, onOutage: () => {} };
    await using admin = await connect(options);
    await admin.updateClusterSettings({ closed: true });

    using rig = new FailureRig(node, listen, admin);
    try {
      await body(rig);
    } catch (error) {
      console.error(`the recipes said:\n${rig.output}`);
      throw error;
    }
  });
}
