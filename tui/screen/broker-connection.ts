import { errorCatalogue, isErrorCode } from '../../proto/error-catalogue.ts';
import { trafficSecondsMax } from '../../proto/shared/text/search/list-sort-and-filter.ts';
import type { Chasqui } from '../client/client.ts';
import { ChasquiError, type ContextMark } from '../client/internal.ts';
import { describeError } from '../commands/print/describe-error.ts';
import { type ClusterReport, fetchClusterReport } from '../operations/cluster/cluster-report.ts';
import { fetchTotals } from '../operations/fetch-resource-overview.ts';
import { addConnectionFlags, type CommandTarget } from '../text/suggested-commands.ts';
import { DataPoller, type PollResult } from './data-poller.ts';

/** A broker that the screen can show. */
export interface BrokerTarget {
  readonly client: Chasqui;
  readonly contextName: string;
  /** The options with which the screen was opened, such as --url and --ca. */
  readonly target?: CommandTarget | undefined;
  /** Whether the client has no login. It is then never called, and the welcome checks `target`. */
  readonly hasNoLogin?: boolean | undefined;
  readonly mark?: ContextMark | undefined;
  /** Logs in as the admin of a node on this machine, without a password. */
  readonly logInAsOwner?: (() => Promise<void>) | undefined;
  /** The nodes of a local cluster that was started with the screen. */
  readonly localNodes?: LocalNodes | undefined;
  /** The `mqtt://` address of a node on this machine, for the demo's devices. */
  readonly mqttAddress?: string | undefined;
  /** Closes the client, if the screen opened it. */
  readonly close?: () => Promise<void>;
}

/** The longest wait for a broker to take back leases and demo queues. */
const leaveMs = 5_000;

const noLogin: PollResult<never> = { value: undefined, error: new ChasquiError('unauthenticated') };

/** The screen's link to one broker, for one login. */
export class BrokerConnection {
  readonly broker: BrokerTarget;
  readonly polls: DataPoller;
  /** Work to do before the connection closes, such as releasing leases. */
  readonly onLeave = new Set<() => Promise<unknown>>();
  mark: ContextMark;
  /** The local time of the node's last response. */
  respondedAt: number | undefined;
  #clockOffsetMs = 0;

  constructor(broker: BrokerTarget, onResponse: (wasAwaited: boolean) => void) {
    this.broker = broker;
    this.mark = broker.mark ?? {};
    this.polls = new DataPoller(onResponse);
  }

  /** The options that lead a command to this broker, whichever context is the current one. */
  get target(): CommandTarget {
    const { client, target = {} } = this.broker;
    return client.context === undefined ? target : { context: client.context, ca: target.ca };
  }

  /** The target of a login. A token without a URL is used at the addresses of a context. */
  get loginTarget(): CommandTarget {
    const { contextName, hasNoLogin } = this.broker;
    return hasNoLogin || this.target.url ? this.target : { ...this.target, context: contextName };
  }

  /** The broker with its current mark, for the screen of the next login. */
  get markedBroker(): BrokerTarget {
    return { ...this.broker, mark: this.mark };
  }

  get isLoggedOut(): boolean {
    return isLoggedOut(this.totals().error);
  }

  /** The name of the user who is logged in, once it is known. */
  username(): string | undefined {
    if (this.totals().value === undefined || this.isLoggedOut) {
      return undefined;
    }
    const { users } = this.broker.client;
    return this.polls.read('me', (call) => users.me(call), { everyMs: 5_000 }).value?.username;
  }

  /**
   * The time on the node's clock. Ages must be computed from it, because this machine's clock may
   * differ.
   */
  now(): number {
    return Date.now() + this.#clockOffsetMs;
  }

  /**
   * The counts and rates of the whole broker. An error here means that the screen is disconnected.
   */
  totals() {
    const { client, logInAsOwner, hasNoLogin } = this.broker;
    if (hasNoLogin) {
      return noLogin;
    }
    return this.polls.read('totals', async ({ signal }) => {
      const { at, ...node } = await callAsOwner(
        () => fetchTotals(client, trafficSecondsMax, { signal, timeoutMs: 4_000 }),
        logInAsOwner,
      );
      if (node.inPerSecond + node.outPerSecond > 0) {
        this.polls.wake();
      }
      this.respondedAt = Date.now();
      this.#clockOffsetMs = Date.parse(at) - this.respondedAt;
      return node;
    });
  }

  /** The status of the cluster, from the node that sees most of it. */
  cluster() {
    return this.polls.read('cluster', async (call): Promise<ClusterReport> => {
      const report = await fetchClusterReport(this.broker.client, call);
      const findings = report.findings?.map((finding) => ({
        ...finding,
        text: addConnectionFlags(finding.text, this.target),
      }));
      return findings === undefined ? report : { ...report, findings };
    });
  }

  async leave(keepsClient: boolean): Promise<void> {
    this.polls.stop();
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, leaveMs);
    void Promise.allSettled([...this.onLeave].map((work) => work()))
      .then(keepsClient ? undefined : this.broker.close)
      .then(() => resolve(), resolve);
    await promise;
    clearTimeout(timer);
  }
}

/**
 * Makes a call. If the session has ended, logs in as the owner of the local node and calls again.
 */
export async function callAsOwner<T>(
  call: () => Promise<T>,
  logIn: BrokerTarget['logInAsOwner'],
): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (logIn === undefined || !isLoggedOut(error)) {
      throw error;
    }
    await logIn().catch(() => Promise.reject(error));
    return await call();
  }
}

export function isLoggedOut(error: unknown): boolean {
  const { code } = describeError(error);
  return isErrorCode(code) && errorCatalogue[code].status === 401;
}

/** Describes an error in the same words as the commands, but without their hints. */
export function errorText(error: unknown): string {
  const { code, message } = describeError(error, 'screen');
  return code === 'route_not_found'
    ? 'This node runs an older version without this feature. Upgrade it.'
    : message;
}

/** The nodes of a local cluster that starts and stops with the terminal UI. */
export interface LocalNodes {
  /** The shell command that starts each node, by node name. */
  readonly commands: ReadonlyMap<string, string>;
  /** Restarts a node at its old address. Resolves when it is ready. */
  readonly start: (name: string) => Promise<void>;
  /** Whether a node's process runs, and is not being stopped. */
  readonly runs: (name: string) => boolean;
  /** Stops a node cleanly, or kills it. Resolves when its process has exited. */
  readonly end: (name: string, how: 'stop' | 'kill') => Promise<void>;
}
