import type { Readable, Writable } from 'node:stream';
import { status } from '@grpc/grpc-js';
import { HighChurnMap } from '../../proto/shared/high-churn-map.ts';
import { CallMultiplexer } from './call-multiplexer.ts';
import { Malformed } from './decode-checks.ts';
import type { PeerSettings } from './peer-settings.ts';

export interface CalleeOwner {
  /** Whether the check of the caller's introduction still holds. */
  isAdmitted(): boolean;
  /** Runs an encoded request, and resolves with its encoded response or error. It never rejects. */
  handle(request: Uint8Array, controller: AbortController): Promise<Uint8Array>;
}

/** The callee's side of a call stream (docs/internals/replication.md, rule 63). */
export class CalleeStream {
  readonly #stream: Readable & Writable;
  readonly #owner: CalleeOwner;
  readonly #wire: CallMultiplexer;
  /** The running calls whose responses the caller still accepts. */
  readonly #running = new HighChurnMap<number, AbortController>();
  #isFinishing = false;

  constructor(stream: Readable & Writable, owner: CalleeOwner, settings: PeerSettings) {
    this.#stream = stream;
    this.#owner = owner;
    this.#wire = new CallMultiplexer(
      stream,
      {
        received: (id, request) => this.#start(id, request),
        withdrawn: (id) => this.#running.get(id)?.abort(),
        dropped: (id) => this.#drop(id),
        written: () => this.#controlFlow(),
        malformed: ({ message }) => {
          this.#close();
          stream.emit('error', { code: status.INVALID_ARGUMENT, details: message });
        },
      },
      settings,
    );

    stream.on('data', (bytes: Buffer) => this.#wire.take(bytes));
    stream.on('end', () => this.finish());
    stream.on('cancelled', () => this.#close());
  }

  /** Starts no more calls, notifies the caller, and ends the stream after the last response. */
  finish(): void {
    if (!this.#isFinishing) {
      this.#isFinishing = true;
      this.#wire.finish(this.#running.keys());
    }
  }

  #start(id: number, request: Uint8Array): void {
    if (!this.#owner.isAdmitted()) {
      this.finish();
    }
    if (this.#isFinishing) {
      return;
    }
    if (this.#running.has(id) || this.#wire.isUnsent(id)) {
      throw new Malformed(`Two open calls have the number ${id}.`);
    }

    const controller = new AbortController();
    this.#running.set(id, controller);
    void this.#owner.handle(request, controller).then((response) => {
      if (this.#running.delete(id)) {
        this.#wire.send(id, response);
        this.#controlFlow();
      }
    });
  }

  #drop(id: number): void {
    this.#running.get(id)?.abort();
    this.#running.delete(id);
  }

  /** Reads requests only while the caller reads its responses, and ends a finished stream. */
  #controlFlow(): void {
    if (this.#wire.isFull) {
      this.#stream.pause();
    } else {
      this.#stream.resume();
    }

    if (this.#isFinishing && this.#running.size === 0 && this.#wire.isIdle) {
      this.#wire.close();
      this.#stream.end();
    }
  }

  #close(): void {
    this.#wire.close();
    for (const id of this.#running.keys()) {
      this.#drop(id);
    }
  }
}
