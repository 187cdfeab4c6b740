import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import {
  type Chasqui,
  type ConnectOptions,
  connect,
  type NewServiceToken,
} from '../../../tui/client/client.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { patienceMs } from '../rig/wait-until.ts';

/**
 * The number of data partitions. Each queue and topic gets its own, so that no row shifts the
 * offsets of another.
 */
export const partitions = 64;

/** The ports of the node that the clients use. They stay the same through restarts. */
export interface Ports {
  readonly http: number;
  readonly mqtt: number;
  readonly sqs: number;
}

export async function choosePorts(): Promise<Ports> {
  const [http, mqtt, sqs] = (await freePorts(3)) as [number, number, number];
  return { http, mqtt, sqs };
}

export const urlOf = (ports: Ports, scheme: keyof Ports) =>
  `${scheme}://127.0.0.1:${ports[scheme]}`;

/** Runs a command of `chasqui`. Rejects with its error output if it fails. */
export function runCommand(
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<unknown> {
  const env = { ...process.env, ...variables };
  return promisify(execFile)(process.execPath, [resolve('dist/tui/main.js'), ...args], { env });
}

/**
 * A running broker as the rows see it: its addresses, the token of their programs, and its unused
 * partitions.
 */
export class Stage {
  readonly ports: Ports;
  /** The user who owns everything. */
  user = 'ana';
  /** The session of an admin. Only an admin may change a `$share` group. */
  adminToken = '';
  #session: string;
  readonly #unused: Record<'struck' | 'spared', Set<number>>;
  #token: (NewServiceToken & { readonly user: string }) | undefined;

  /**
   * `session` is the access token of the user who owns everything. The mishap hits the partitions
   * in `struck`.
   */
  constructor(ports: Ports, session: string, struck: readonly number[], spared: readonly number[]) {
    this.ports = ports;
    this.#session = session;
    this.#unused = { struck: new Set(struck), spared: new Set(spared) };
  }

  /** The current token of all programs. It is also an SQS key. */
  get token(): NewServiceToken {
    return this.#token!;
  }

  /** Lets another user create the next token of the programs. */
  passTo(user: string, session: string): void {
    this.user = user;
    this.#session = session;
  }

  /**
   * Gives the programs a new token, and then calls `between`. After that, it removes the user's
   * previous token.
   */
  async replaceToken(between?: () => Promise<void>): Promise<void> {
    await using user = await this.connectAsUser();
    const previous = this.#token;
    const token = await user.tokens.create({
      name: 'programs',
      rights: ['publish', 'consume', 'admin'],
      sqs: true,
    });
    this.#token = { ...token, user: this.user };
    await between?.();
    if (previous?.user === this.user) {
      await user.tokens.remove(previous.id);
    }
  }

  /** Connects an SDK client. It asks for the current token when its own is refused. */
  connect(options: ConnectOptions = {}): Promise<Chasqui> {
    // A client that knows two nodes gives up a slow one. On a busy machine, its lost receive would
    // hide messages for an hour.
    const patient = {
      learnNodes: false,
      timeoutMs: patienceMs,
      backoff: { baseMs: 50, maxMs: 500 },
    };
    return connect({
      nodes: urlOf(this.ports, 'http'),
      token: () => this.token.token,
      ...patient,
      ...options,
    });
  }

  /** Connects with the user's session, for the calls that no token may make. */
  connectAsUser(): Promise<Chasqui> {
    return this.connect({ token: this.#session });
  }

  /** Returns a name for a queue or topic that falls into an unused partition of this kind. */
  newName(kind: 'struck' | 'spared' = 'struck'): string {
    const unused = this.#unused[kind];
    if (unused.size === 0) {
      throw new Error(`All ${kind} partitions are in use. Raise \`partitions\`.`);
    }
    for (let number = 0; ; number++) {
      if (unused.delete(partitionOfQueue(`q${number}`, partitions))) {
        return `q${number}`;
      }
    }
  }
}
