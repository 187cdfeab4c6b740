import { limits } from '../../../proto/limits.ts';
import type { IMessage, IProducerState } from '../../../proto/log-messages.ts';
import { MarkTable } from './mark-table.ts';
import { isMoveKey } from './moved-letters.ts';
import { ProducerTable } from './producer-table.ts';

type SendersState = Record<'producers' | 'oneShots' | 'moveKeys', IProducerState[]> & { marks: number[] };

/** The tables that recognise a retried publish, and answer it. Each kind of sender has its own, so none evicts another. */
export class SenderTables {
  readonly producers = new ProducerTable(limits.producersMax);
  /** The Idempotency-Keys of users. Below feature level 6, also the keys of moved dead letters. */
  readonly oneShots = new ProducerTable(limits.oneShotKeysMax);
  readonly #moveKeys = new ProducerTable(limits.oneShotKeysMax);
  readonly marks = new MarkTable();

  get size(): number {
    return this.producers.size + this.oneShots.size + this.#moveKeys.size;
  }

  /** Remembers the mark and the sequence number of a stored message. */
  record(offset: number, message: IMessage): void {
    this.marks.record(offset, message.mark ?? 0);
    if (!message.producer) return;
    if (!message.oneShot) this.producers.record(offset, message);
    else if (message.mark && isMoveKey(message.producer)) this.#moveKeys.record(offset, message);
    else this.oneShots.record(offset, message);
  }

  /** The table that knows this producer, if any does. */
  tableOf({ id, oneShot }: { readonly id: string; readonly oneShot: boolean }): ProducerTable {
    if (!oneShot) return this.producers;
    return this.#moveKeys.fingerprint(id) === undefined ? this.oneShots : this.#moveKeys;
  }

  /** The memory that the tables take outside the heap. */
  get packedBytes(): number {
    return this.producers.packedBytes + this.oneShots.packedBytes + this.#moveKeys.packedBytes;
  }

  encode(): SendersState {
    return {
      producers: this.producers.encode(),
      oneShots: this.oneShots.encode(),
      moveKeys: this.#moveKeys.encode(),
      marks: this.marks.encode(),
    };
  }

  /** Replaces the contents with a copy of other tables. */
  copyFrom(other: SenderTables): void {
    this.producers.copyFrom(other.producers);
    this.oneShots.copyFrom(other.oneShots);
    this.#moveKeys.copyFrom(other.#moveKeys);
    this.marks.restore(other.marks.encode());
  }

  restore({ producers, oneShots, moveKeys, marks }: SendersState): void {
    this.producers.restore(producers);
    this.oneShots.restore(oneShots);
    this.#moveKeys.restore(moveKeys);
    this.marks.restore(marks);
  }
}
