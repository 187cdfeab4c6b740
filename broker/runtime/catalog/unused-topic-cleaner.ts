import { limits } from '../../../proto/limits.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { hasWaitingMessagesIn } from '../../core/topics/waiting-messages.ts';
import type { CatalogRunner, QueueRunner } from '../partition/partition-runner.ts';

const checkIntervalMs = 10_000;

interface TopicsNode {
  readonly catalog: CatalogRunner;
  readonly queueRunners: readonly QueueRunner[];
  readonly catalogClient: { append(entry: IEntry): Promise<number> };
  readonly definitions: { catchUp(): Promise<void> };
  readonly earliest: number;
}

/**
 * Deletes topics that were created by their first use, once they have no messages and no
 * subscriptions.
 */
export class UnusedTopicCleaner {
  readonly #node: TopicsNode;
  #checkAt = 0;

  constructor(node: TopicsNode) {
    this.#node = node;
  }

  /**
   * Periodically deletes idle auto-created topics in the partitions led here, and finishes
   * interrupted deletions.
   */
  tick(steadyNow: number): void {
    if (steadyNow < this.#checkAt) {
      return;
    }
    this.#checkAt = Number.POSITIVE_INFINITY;
    const leading = this.#node.queueRunners.filter(({ isServing }) => isServing);
    Promise.allSettled(leading.map((runner) => this.#removeIdle(runner))).then(() => {
      this.#checkAt = steadyNow + checkIntervalMs;
    });
  }

  /**
   * Deletes an auto-created topic unless it is in use, and returns whether it did. `leader` must
   * know the topic.
   */
  async remove(topic: TopicRecord, leader: Pick<QueueRunner, 'request'>): Promise<boolean> {
    const { id, catalogOffset: ifDefinedAt } = topic;
    const { catalogClient, definitions } = this.#node;
    // The seal keeps out new messages, which the removal would destroy.
    const sealed = await leader.request({ type: 'seal', group: id, definedAt: ifDefinedAt });
    if (sealed.type === 'refused') {
      return false;
    }
    await catalogClient.append({ topicRemoved: { id, ifDefinedAt, keepsPrivate: true } });
    const isRemoved = this.#catalog.topicById(id) === undefined;
    // A subscription or an adoption came first. A new definition ends the seal.
    if (!isRemoved) {
      await catalogClient.append({ topicDefined: { ...topic, ifDefinedAt } });
    }
    await definitions.catchUp();
    return isRemoved;
  }

  get #catalog(): CatalogState {
    return this.#node.catalog.log.state;
  }

  async #removeIdle(runner: QueueRunner): Promise<void> {
    const { topics, retained } = runner.log.state;
    // The seal checks this too, but would scan all sessions again for each topic that stays.
    let hasWaitingMessages: ReturnType<typeof hasWaitingMessagesIn> | undefined;
    for (const stream of topics.values()) {
      const { id, definition, hasMessages, usedAt, isSealed } = stream;
      if (hasMessages || retained.count(id) > 0) {
        continue;
      }
      const topic = this.#catalog.topicById(id);
      if (!topic?.automatic || topic.catalogOffset !== definition.catalogOffset) {
        continue;
      }
      const isIdle =
        this.#node.earliest - usedAt > limits.automaticTopicIdleMs &&
        !this.#catalog.subscriptionOf(topic.name);
      // A topic with an owner stays, because it might come back without one.
      if (!isSealed && (!isIdle || topic.owner)) {
        continue;
      }
      hasWaitingMessages ??= hasWaitingMessagesIn(runner.log.state);
      if (!hasWaitingMessages(stream)) {
        await this.remove(topic, runner);
      }
    }
  }
}
