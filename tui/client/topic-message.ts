import type { TopicMessage as TopicMessageJson } from '../../proto/http/topics.ts';
import { PublishedMessage } from './published-message.ts';

/** A message that a topic retains, consumed or not. */
export class TopicMessage extends PublishedMessage {
  readonly #json: TopicMessageJson;

  constructor(json: TopicMessageJson) {
    super(json);
    this.#json = json;
  }

  /** The position in the partition. Pass it as `from` to read from here. */
  get offset(): number {
    return this.#json.offset;
  }

  /** The message in the format of the REST API. */
  toJSON(): TopicMessageJson {
    return this.#json;
  }
}
