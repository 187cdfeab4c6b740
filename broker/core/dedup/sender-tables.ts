import { limits } from '../../../proto/limits.ts';
import type { IMessage, IProducerState, ISenderRule } from '../../../proto/log/protobuf-types.ts';
import { isMoveKey } from '../groups/dead-letter-move-rules.ts';
import { hasCopyKey } from './keep-id-across-moves.ts';
import { PendingProducers } from './pending-producers.ts';
import type { ProducerSequences } from './producer-sequences.ts';
import { ProducerTable } from './producer-table.ts';
import { TermNonceTable } from './term-nonce-table.ts';

interface SendersState extends Record<'producers' | 'oneShots' | 'moveKeys', IProducerState[]> {
  marks: number[];
  senderRule?: ISenderRule | null | undefined;
}

/**
 * The tables that recognise a retried publish, and respond to it. Each kind of sender has its own,
 * so none evicts another.
 */
abstract class Senders<Table extends ProducerSequences> {
  abstract readonly producers: Table;
  /** The Idempotency-Keys of users. Below feature level 6, also the keys of moved dead letters. */
  abstract readonly oneShots: Table;
  abstract readonly moveKeys: Table;
  readonly termNonces = new TermNonceTable();

  /** Remembers the term nonce and the sequence number of a stored message. */
  record(offset: number, message: IMessage): void {
    this.termNonces.record(offset, message.mark ?? 0);
    if (!message.producer) {
      return;
    }
    if (!message.oneShot) {
      this.producers.record(offset, message);
    } else if ((message.mark && isMoveKey(message.producer)) || hasCopyKey(message)) {
      this.moveKeys.record(offset, message);
    } else {
      this.oneShots.record(offset, message);
    }
  }

  /** The table that knows this producer, if any does. */
  tableOf({ id, oneShot }: { readonly id: string; readonly oneShot: boolean }): Table {
    if (!oneShot) {
      return this.producers;
    }
    return this.moveKeys.fingerprint(id) === undefined ? this.oneShots : this.moveKeys;
  }
}

/** The senders of a partition's committed messages. */
export class SenderTables extends Senders<ProducerTable> {
  readonly producers = new ProducerTable(limits.producersMax);
  readonly oneShots = new ProducerTable(limits.oneShotKeysMax);
  readonly moveKeys = new ProducerTable(limits.oneShotKeysMax);
  /** The limits in bytes, once a log entry has set them. */
  rule: ISenderRule | undefined;

  get size(): number {
    return this.producers.size + this.oneShots.size + this.moveKeys.size;
  }

  /** The memory that the tables take outside the heap. */
  get packedBytes(): number {
    return this.producers.packedBytes + this.oneShots.packedBytes + this.moveKeys.packedBytes;
  }

  /**
   * Whether a table has half of the bytes that this rule allows. Smaller tables need no rule in the
   * log.
   */
  needs({ producerBytesMax, keyBytesMax }: ISenderRule): boolean {
    const keyBytes = Math.max(this.oneShots.bytes, this.moveKeys.bytes);
    return 2 * this.producers.bytes >= producerBytesMax! || 2 * keyBytes >= keyBytesMax!;
  }

  applyRule({ producerBytesMax, keyBytesMax }: ISenderRule): void {
    this.rule = { producerBytesMax: producerBytesMax!, keyBytesMax: keyBytesMax! };
    this.producers.limitBytes(producerBytesMax!);
    for (const keys of [this.oneShots, this.moveKeys]) {
      keys.limitBytes(keyBytesMax!);
    }
  }

  encode() {
    return {
      producers: this.producers.encode(),
      oneShots: this.oneShots.encode(),
      moveKeys: this.moveKeys.encode(),
      marks: this.termNonces.encode(),
      senderRule: this.rule ?? null,
    };
  }

  restore({ producers, oneShots, moveKeys, marks, senderRule }: SendersState): void {
    this.producers.restore(producers);
    this.oneShots.restore(oneShots);
    this.moveKeys.restore(moveKeys);
    this.termNonces.restore(marks);
    if (senderRule) {
      this.applyRule(senderRule);
    }
  }
}

/** The senders as a partition's leader sees them, with its uncommitted messages. */
export class PendingSenders extends Senders<PendingProducers> {
  readonly producers: PendingProducers;
  readonly oneShots: PendingProducers;
  readonly moveKeys: PendingProducers;
  readonly #committed: SenderTables;

  constructor(committed: SenderTables, log: { readonly highWatermark: number }) {
    super();
    this.#committed = committed;
    this.producers = new PendingProducers(committed.producers, log);
    this.oneShots = new PendingProducers(committed.oneShots, log);
    this.moveKeys = new PendingProducers(committed.moveKeys, log);
  }

  /** Forgets all uncommitted messages. */
  reset(): void {
    for (const table of [this.producers, this.oneShots, this.moveKeys]) {
      table.clear();
    }
    this.termNonces.restore(this.#committed.termNonces.encode());
  }
}

/**
 * The limits in bytes for each partition of a broker. With many partitions, each gets a part of the
 * same sum.
 */
export function senderRuleFor(partitions: number): ISenderRule {
  const part = Math.min(1, limits.senderBytes.partitions / partitions);
  return {
    producerBytesMax: Math.floor(limits.senderBytes.producers * part),
    keyBytesMax: Math.floor(limits.senderBytes.keys * part),
  };
}
