import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { payloadOf } from '../../faults/storm-ledger.ts';
import { slowly, waitUntil } from '../../rig/wait-until.ts';
import { outputOf } from '../follow-guide.ts';
import type { Laptop } from '../with-servers.ts';
import type { Order, Report, Task } from './ledger-client.ts';
import { listedAddresses } from './listed-servers.ts';

const program = fileURLToPath(import.meta.resolve('./ledger-client.js'));

/** Enough queues that each node leads some. */
const queues = Array.from({ length: 9 }, (_, index) => `ledger${index + 1}`);

/** The delay of each queue's producer after a send. */
const delaysMs = { light: 500, heavy: 10 };

interface RunningProgram {
  hasEnded(): boolean;
  /** Closes the program's input, and waits for its end. */
  finish(): Promise<void>;
}

/**
 * Records what a cluster has confirmed to an SDK program on the laptop. The program starts anew for
 * each task, with the addresses and the CA that the laptop has at that time.
 */
export class Ledger {
  readonly #laptop: Laptop;
  readonly #token: string;
  /** The ids of the messages that the cluster must have, by their numbers. */
  #owed = new Map<number, string>();
  /** The numbers of the messages that must never come back. */
  #acked = new Set<number>();
  #atBackup: { owed: Map<number, string>; acked: Set<number> } | undefined;
  #nextNumber = 0;

  /** Creates the queues and the program's token. The laptop must be logged in. */
  static async open(laptop: Laptop): Promise<Ledger> {
    const { shell } = laptop;
    await outputOf(shell, queues.map((queue) => `chasqui queue create ${queue}`).join(' && '));

    const token = await outputOf(shell, 'chasqui token create ledger --publish --consume --raw -q');
    return new Ledger(laptop, token);
  }

  private constructor(laptop: Laptop, token: string) {
    this.#laptop = laptop;
    this.#token = token;
  }

  /** Sends messages before, during and after an event, and checks that no send fails. */
  async sendDuring(
    event: () => Promise<unknown>,
    load: 'light' | 'heavy' = 'light',
  ): Promise<void> {
    const failures: string[] = [];
    let sendCount = 0;
    const task = { kind: 'send', firstNumber: this.#nextNumber, pauseMs: delaysMs[load] } as const;
    const producer = this.#start(task, (report) => {
      if (report.kind === 'confirmed') {
        this.#owed.set(report.n, report.id);
      } else {
        failures.push(JSON.stringify(report));
      }
      sendCount += 1;
    });
    const untilSent = () => {
      const wanted = sendCount + queues.length;
      return waitUntil(
        'the program sends',
        () => sendCount >= wanted || producer.hasEnded(),
        slowly,
      );
    };

    try {
      await untilSent();
      await event();
      await untilSent();
    } finally {
      await producer.finish();
      this.#nextNumber += sendCount;
    }
    assert.equal(failures, [], 'sends failed');
  }

  /** Records that a backup begins. It must have all that is confirmed by now. */
  recordBackup(): void {
    this.#atBackup = { owed: new Map(this.#owed), acked: new Set(this.#acked) };
  }

  /** Forgets the sends and acks since the last backup began, because a restore may undo them. */
  recordRestore(): void {
    this.#owed = new Map(this.#atBackup!.owed);
    this.#acked = new Set(this.#atBackup!.acked);
  }

  /** Checks that the cluster has each confirmed message once, and no acked one. Then acks a few. */
  async check(): Promise<void> {
    const reports: Report[] = [];
    await this.#start({ kind: 'audit' }, (report) => reports.push(report)).finish();

    const stored = new Map<number, string>();
    for (const { id, payload } of reports.filter((report) => report.kind === 'stored')) {
      const { n } = payload as { n: number };
      assert.equal(payload, payloadOf(n));
      assert.not(stored.has(n), `message ${n} is stored twice`);
      assert.not(this.#acked.has(n), `message ${n} is back after its ack`);
      stored.set(n, id);
    }

    const lost = [...this.#owed].filter(([n, id]) => stored.get(n) !== id);
    assert.is(lost.length, 0, `confirmed messages are lost: ${lost.slice(0, 10).join(' ')}`);

    for (const { n } of reports.filter((report) => report.kind === 'acked')) {
      this.#owed.delete(n);
      this.#acked.add(n);
    }
  }

  #start(task: Task, onReport: (report: Report) => void): RunningProgram {
    const { clone, env, prefix } = this.#laptop;
    const order: Order = {
      ...task,
      nodes: listedAddresses(this.#laptop).map((address) => `https://${address}:7470`),
      ca: readFileSync(join(clone, 'certs/ca.pem'), 'utf8'),
      token: this.#token,
      queues,
    };

    const [command, ...args] = [...prefix, process.execPath, program];
    const child = spawn(command, args, {
      env: { ...env, LEDGER_ORDER: JSON.stringify(order) },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    const closed = once(child, 'close');
    createInterface(child.stdout).on('line', (line) => onReport(JSON.parse(line)));

    return {
      hasEnded: () => child.exitCode !== null,
      async finish() {
        child.stdin.end();
        const [exitCode] = await closed;
        assert.is(exitCode, 0, `the ledger's program could not ${task.kind}`);
      },
    };
  }
}
