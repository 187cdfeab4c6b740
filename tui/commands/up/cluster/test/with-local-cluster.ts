import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { processIsAlive } from '../../../../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../../../../broker/test/rig/temporary-directory.ts';
import { slowly, waitUntil } from '../../../../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../../../../client/client.ts';
import { type Spawned, spawnChasqui } from '../../../test/spawn-chasqui.ts';
import type { ClusterFile } from '../cluster-file.ts';
import type { ClusterRow } from '../local-cluster-text.ts';

/** `up --nodes` without a terminal, all in one directory of its own. */
export class UpRig {
  readonly directory: string;
  readonly data: string;
  readonly #started: Spawned[] = [];
  readonly #pids = new Set<number>();

  constructor(directory: string) {
    this.directory = directory;
    this.data = join(directory, 'data');
  }

  get env(): Record<string, string | undefined> {
    return { CHASQUI_CONFIG_DIR: this.directory, CHASQUI_URL: undefined, CHASQUI_TOKEN: undefined };
  }

  /** Runs `up` until it is ready or exits, and returns its output. */
  async up(
    ...options: readonly string[]
  ): Promise<{ readonly up: Spawned; readonly row: ClusterRow }> {
    const up = this.launch(...options);
    return { up, row: await this.rowOf(up) };
  }

  /** Starts `up`, and does not wait for it. */
  launch(...options: readonly string[]): Spawned {
    const usual = ['--data', this.data, '--mqtt-port', '0', '--partitions', '2'];
    // Java's optimizing compiler costs more than it saves in so short a run.
    const env = { ...this.env, JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1' };
    const up = spawnChasqui(['up', ...usual, ...options], { env });
    this.#started.push(up);
    return up;
  }

  /** Waits until `up` is ready or exits, and returns what it has printed. */
  async rowOf(up: Spawned): Promise<ClusterRow> {
    let how: number | string | undefined;
    void up.ended.then((ended) => {
      how = ended;
    });
    const isDecided = () => up.out().endsWith('\n') || how !== undefined;
    await waitUntil('it prints where it serves', isDecided, slowly);
    if (up.out() === '') {
      throw new Error(`up ended with ${how}: ${up.err()}`);
    }

    const row = JSON.parse(up.out()) as ClusterRow;
    for (const { pid } of [...row.nodes, ...(row.zookeeper ? [row.zookeeper] : [])]) {
      this.#pids.add(pid);
    }
    return row;
  }

  /** An admin client that uses only this node. */
  client(address: string): Promise<Chasqui> {
    const file = JSON.parse(readFileSync(join(this.directory, 'contexts.json'), 'utf8')) as {
      readonly contexts: { readonly local: { readonly accessToken: string } };
    };
    return connect({
      nodes: [address],
      token: file.contexts.local.accessToken,
      learnNodes: false,
      timeoutMs: 30_000,
    });
  }

  /** The ids of the cluster's processes that still run. */
  left(): number[] {
    return [...this.#pids].filter(processIsAlive);
  }

  allGone(): Promise<unknown> {
    return waitUntil('its processes have ended', () => this.left().length === 0);
  }

  /** Stops all processes, also after a failed test. */
  async end(): Promise<void> {
    for (const { child } of this.#started) {
      child.kill('SIGKILL');
    }
    await Promise.all(this.#started.map(({ ended }) => ended));
    for (const { pid } of this.#recordedProcesses()) {
      this.#pids.add(pid);
    }
    for (const pid of this.left()) {
      process.kill(pid, 'SIGKILL');
    }
    await this.allGone();
  }

  /** The processes in cluster.json, including those that never became ready. */
  #recordedProcesses(): ClusterFile['processes'] {
    try {
      return (JSON.parse(readFileSync(join(this.data, 'cluster.json'), 'utf8')) as ClusterFile)
        .processes;
    } catch {
      return [];
    }
  }
}

export async function withLocalCluster(body: (rig: UpRig) => Promise<void>): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    const rig = new UpRig(directory);
    try {
      await body(rig);
    } finally {
      await rig.end();
    }
  });
}
