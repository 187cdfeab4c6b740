import { topicPaths } from '../../../proto/http/paths.ts';
import {
  partitionOfQueue,
  partitionOfTopicMessage,
  partitionsOfTopic,
} from '../../../proto/log/partition-hash.ts';
import { problem, type ScriptedRequest, type ScriptedResponse } from './scripted-node.ts';

interface Sent {
  readonly queue?: string;
  readonly topic?: string;
  readonly path?: string;
  readonly key?: string;
  /** The partition that the sequence number belongs to. */
  readonly partition?: number;
  readonly payload: unknown;
  readonly sequence: number;
}

export interface AcceptedMessage extends Sent {
  readonly producerId: string;
  /** How often the message's topic had been created by then. */
  readonly generation: number;
}

interface Topic {
  readonly spread: number;
  readonly generation: number;
}

const partitions = 32;

interface Remembered {
  last: number;
  /** The number of the last request from this producer. */
  writtenBy: number;
  readonly offsets: Map<number, number>;
}

interface Judged {
  readonly id?: string;
  readonly error?: { readonly code: string };
}

/** A minimal model of how a broker deduplicates sends by sequence number. */
export class ScriptedLog {
  readonly accepted: AcceptedMessage[] = [];
  readonly #topics = new Map<string, Topic>();
  #made = 0;
  /** Sequence state by producer and partition. */
  readonly #remembered = new Map<string, Remembered>();
  #requests = 0;

  /** Creates or recreates a topic. The old topic's messages are gone. */
  makeTopic(name: string, spread: number): void {
    this.#topics.set(name, { spread, generation: ++this.#made });
  }

  deleteTopic(name: string): void {
    this.#topics.delete(name);
  }

  /** Responds to a request for a topic's definition. Returns `undefined` for other requests. */
  topicDefinition({ method, path }: ScriptedRequest): ScriptedResponse | undefined {
    const name = path.split('/').at(-2) ?? '';
    if (method !== 'GET' || path !== topicPaths.definition(name)) {
      return undefined;
    }
    const topic = this.#topics.get(name);
    if (topic === undefined) {
      return problem('topic_not_found');
    }
    return { body: { name, partitions: partitionsOfTopic(name, topic.spread, partitions) } };
  }

  /**
   * Evicts producers that were idle for the last `requests` requests, as a broker with full tables
   * does.
   */
  forgetProducers(requests: number): void {
    for (const [key, { writtenBy }] of this.#remembered) {
      if (writtenBy < this.#requests - requests) {
        this.#remembered.delete(key);
      }
    }
  }

  /** Handles a send. `refusal` returns the error code for a message that should be refused. */
  accept(
    { body }: ScriptedRequest,
    refusal: (payload: unknown) => string | undefined = () => undefined,
  ): ScriptedResponse {
    this.#requests++;
    const previous = new Map<number, number>();
    const unknown = new Set<number>();
    const results: Judged[] = body.messages.map((message: Sent) => {
      const partitionNo = this.#partitionOf(message);
      const partition = message.partition ?? partitionNo;
      const before = previous.get(partition);
      previous.set(partition, message.sequence);
      const isKnown = this.#remembered.has(`${body.producerId}/${partition}`);
      if (before === undefined && !isKnown && message.sequence !== 0) {
        unknown.add(partition);
      }
      if (before !== undefined && message.sequence !== before + 1) {
        return { error: { code: 'sequence_gap' } };
      }
      if (unknown.has(partition)) {
        return { error: { code: 'unknown_producer' } };
      }
      const generation = this.#topics.get(message.topic ?? '')?.generation ?? 0;
      const isThere = message.topic === undefined || (generation > 0 && partition === partitionNo);
      return this.#judge(
        { ...message, producerId: body.producerId, generation },
        partition,
        (payload) => (isThere ? refusal(payload) : 'topic_not_found'),
      );
    });
    const accepted = results.filter((one) => one.error === undefined).length;
    return { status: accepted === results.length ? 201 : 207, body: { results } };
  }

  #partitionOf({ queue, topic, key, path = '' }: Sent): number {
    if (topic === undefined) {
      return partitionOfQueue(queue!, partitions);
    }
    return partitionOfTopicMessage(
      topic,
      this.#topics.get(topic)?.spread ?? 1,
      key || path,
      partitions,
    );
  }

  #judge(
    message: AcceptedMessage,
    partition: number,
    refusal: (payload: unknown) => string | undefined,
  ): Judged {
    const key = `${message.producerId}/${partition}`;
    const { sequence } = message;
    const known = this.#remembered.get(key);
    const before = known?.offsets.get(sequence);
    if (before !== undefined) {
      return { ...receipt(partition, before), duplicate: true, repeated: true } as Judged;
    }
    if (known !== undefined && sequence <= known.last) {
      return { error: { code: 'sequence_stale' } };
    }
    const code = refusal(message.payload);
    if (code !== undefined) {
      return { error: { code } };
    }
    const offset = this.accepted.push(message) - 1;
    const remembered = known ?? { last: -1, writtenBy: 0, offsets: new Map() };
    remembered.last = sequence;
    remembered.writtenBy = this.#requests;
    remembered.offsets.set(sequence, offset);
    this.#remembered.set(key, remembered);
    return receipt(partition, offset);
  }
}

function receipt(partition: number, offset: number) {
  return { id: `${partition}-${offset}`, partition, offset, copies: 1 };
}
