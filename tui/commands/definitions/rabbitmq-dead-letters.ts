// Finds the queue to which RabbitMQ routes the dead letters of another.
import type { DefinitionItem } from '../../client/internal.ts';

export interface DeadLetterRoute {
  readonly exchange: string;
  /** The routing key of the dead letters. Undefined if each keeps its own. */
  readonly key: string | undefined;
}

/**
 * The one queue that gets every dead letter of a route. Undefined if there are several or none, or
 * if that depends on the message. `type` and `bindings` are those of the route's exchange.
 */
export function deadLetterQueueOf(
  { exchange, key }: DeadLetterRoute,
  type: unknown,
  bindings: readonly DefinitionItem[],
) {
  if (exchange === '') {
    return key;
  }
  if (type !== 'fanout' && type !== 'direct' && type !== 'topic') {
    return undefined;
  }
  const takesAll = ({ routing_key: bound = '' }: DefinitionItem) => {
    if (type === 'fanout' || (type === 'topic' && bound === '#')) {
      return true;
    }
    if (key === undefined) {
      return false;
    }
    return type === 'topic'
      ? matchesWords(String(bound).split('.'), key.split('.'))
      : bound === key;
  };
  const used = key === undefined ? bindings : bindings.filter(takesAll);
  const [only, other] = new Set(used.map(({ destination }) => String(destination)));
  const forwards = used.some(({ destination_type: target }) => target === 'exchange');
  return other === undefined && !forwards && used.some(takesAll) ? only : undefined;
}

/** Whether the words of a topic binding match those of a routing key. */
function matchesWords(pattern: readonly string[], words: readonly string[]): boolean {
  // Item n says whether the pattern so far matches the first n words.
  let matched = [true, ...words.map(() => false)];
  for (const part of pattern) {
    const first = matched.indexOf(true);
    const isNext = (count: number) =>
      matched[count - 1] === true && (part === '*' || part === words[count - 1]);
    matched = matched.map((_, count) =>
      part === '#' ? first >= 0 && count >= first : isNext(count),
    );
  }
  return matched.at(-1)!;
}
