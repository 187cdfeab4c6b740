import { isDatabaseUrl } from '../../../../proto/shared/text/database-url.ts';
import type { LocalNodes } from '../../../screen/broker-connection.ts';
import { quoteWord } from '../../../text/shell-quote.ts';
import { CommandError } from '../../command-error.ts';
import { secretVariable } from '../../serve/cluster-options.ts';
import { variableName } from '../../serve/env-and-config-file.ts';
import type { ServeSettings } from '../../serve/node-options.ts';
import { withoutPassword } from '../../storage/redact-password.ts';
import { serveArguments } from '../serve-arguments.ts';
import { type ChildNode, startChildNode } from '../start-child-node.ts';
import type { ClusterSecret } from './plan-cluster.ts';

export interface ClusterMember {
  readonly settings: ServeSettings;
  readonly node: ChildNode;
}

interface MembersOptions {
  readonly secret: ClusterSecret;
  /** Reports to the user that a node of the local cluster exited unexpectedly. */
  readonly lost: (...sentences: readonly string[]) => void;
  /** Records the process id of a restarted node as soon as it is spawned, before it is ready. */
  readonly spawned: (name: string, pid: number) => void;
  /** Records that a restarted node is ready, with its new process id. */
  readonly serves: (name: string, pid: number) => Promise<void>;
}

/**
 * The node processes of a local cluster. Reports their exits, and stops and restarts them on
 * request.
 */
export class ClusterMembers implements LocalNodes {
  readonly commands: LocalNodes['commands'];
  /** Resolves with the reason when the last node has exited. */
  readonly over: Promise<Error>;
  readonly #options: MembersOptions;
  readonly #members: Map<string, ClusterMember>;
  readonly #starts = new Map<string, Promise<void>>();
  /** The processes that the user has ended. Their exits are not reported. */
  readonly #ended = new WeakSet<ChildNode>();
  readonly #stopping = new AbortController();
  readonly #end: (reason: Error) => void;

  constructor(members: readonly ClusterMember[], options: MembersOptions) {
    this.#options = options;
    this.#members = new Map(members.map((member) => [member.settings.node, member]));
    this.commands = new Map(
      members.map(({ node, settings }) => [
        settings.node,
        restartCommand(atOldAddresses({ node, settings }), options.secret),
      ]),
    );
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.over = promise;
    this.#end = resolve;
    for (const member of members) {
      this.#watch(member);
    }
  }

  /** Restarts a node. @throws CommandError `node_failed` if it is still running or cannot start */
  readonly start = (name: string): Promise<void> => {
    const begun = this.#starts.get(name);
    if (begun !== undefined) {
      return begun;
    }
    const start = this.#startAgain(this.#members.get(name)!).finally(() =>
      this.#starts.delete(name),
    );
    this.#starts.set(name, start);
    return start;
  };

  readonly runs = (name: string): boolean => {
    const node = this.#members.get(name)?.node;
    return node !== undefined && node.endReason() === undefined && !this.#ended.has(node);
  };

  /** Ends a node. @throws CommandError `node_failed` if it does not run, or no other node does */
  readonly end = async (name: string, how: 'stop' | 'kill'): Promise<void> => {
    if (!this.runs(name)) {
      throw new CommandError('node_failed', `${name} does not run.`);
    }
    if ([...this.#members.keys()].filter(this.runs).length === 1) {
      throw new CommandError(
        'node_failed',
        `${name} is the last node that runs. Quit to stop the cluster.`,
      );
    }
    const { node } = this.#members.get(name)!;
    this.#ended.add(node);
    if (how === 'kill') {
      process.kill(node.pid, 'SIGKILL');
    }
    await node.stop();
  };

  /** Stops all nodes and waits for them to exit. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.allSettled(this.#starts.values());
    await Promise.all([...this.#members.values()].map(({ node }) => node.stop()));
  }

  /**
   * Lets the nodes keep running after this process exits. Returns the process ids of the running
   * nodes.
   */
  async release(): Promise<number[]> {
    await Promise.allSettled(this.#starts.values());
    const nodes = [...this.#members.values()]
      .map(({ node }) => node)
      .filter((node) => node.endReason() === undefined);
    await Promise.all(nodes.map((node) => node.release()));
    return nodes.map(({ pid }) => pid);
  }

  async #startAgain({ node: ended, settings }: ClusterMember): Promise<void> {
    const { node: name } = settings;
    if (this.#ended.has(ended)) {
      await ended.ended;
    }
    if (ended.endReason() === undefined) {
      throw new CommandError(
        'node_failed',
        `${name} still runs, as process ${ended.pid}, and may respond again.`,
      );
    }
    const again = atOldAddresses({ node: ended, settings });
    const node = await startChildNode(again, {
      signal: this.#stopping.signal,
      spawned: (pid) => this.#options.spawned(name, pid),
    });
    const member = { settings, node };
    this.#members.set(name, member);
    this.#watch(member);
    await this.#options.serves(name, node.pid);
  }

  #watch({ node, settings }: ClusterMember): void {
    const { node: name } = settings;
    void node.ended.then(() => {
      if (this.#stopping.signal.aborted) {
        return;
      }
      const reason = node.endReason();
      if ([...this.#members.values()].some((member) => member.node.endReason() === undefined)) {
        const again = `to start it again: ${this.commands.get(name)}`;
        if (!this.#ended.has(node)) {
          this.#options.lost(`${name} is down, the others continue: ${reason}`, again);
        }
      } else {
        this.#options.lost(`${name} is down, and no node is left: ${reason}`);
        this.#end(
          new CommandError('node_failed', `No node is left; the last was ${name}: ${reason}`),
        );
      }
    });
  }
}

/**
 * The settings that restart a node at its old addresses. Only the default MQTT listener moves if
 * its port has been taken meanwhile.
 */
function atOldAddresses({ settings, node: { addresses } }: ClusterMember): ServeSettings {
  const mayMove = settings.listen.some((address) => address.endsWith('?fallback'));
  return {
    ...settings,
    listen: addresses.map((address) =>
      mayMove && address.startsWith('mqtt:') ? `${address}?fallback` : address,
    ),
  };
}

/** The command line that starts a node with these settings. The user fills in its secrets. */
function restartCommand(settings: ServeSettings, secret: ClusterSecret): string {
  const variables: string[] = [];
  const words = ['chasqui', ...serveArguments(settings)];

  if (isDatabaseUrl(settings.store)) {
    variables.push(`${variableName('store')}=${quoteWord(withPlaceholder(settings.store))}`);
  }
  if ('file' in secret) {
    words.push(`--cluster-secret-file=${secret.file}`);
  } else {
    variables.push(`${secretVariable}=…`);
  }

  return [...variables, ...words.map(quoteWord)].join(' ');
}

/** A database URL with the word `PASSWORD` in place of its password. */
function withPlaceholder(store: string): string {
  const hasPassword = /\/\/[^/:]*:[^/]+@/.test(store);
  const shown = withoutPassword(store);
  return hasPassword ? shown.replace(/@(?=[^@]*$)/, ':PASSWORD@') : shown;
}
