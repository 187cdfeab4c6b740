import { get, type IncomingMessage } from 'node:http';
import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { waitUntil } from '../wait-until.ts';

interface ReceivedEvent {
  /** The event type; `message` if the stream names none. */
  readonly event: string;
  readonly id: string | undefined;
  // biome-ignore lint/suspicious/noExplicitAny: tests look into it as they expect it
  readonly data: any;
}

/** A reader of an event stream over a real connection. */
export interface Follower {
  readonly headers: IncomingMessage['headers'];
  /** The events received so far. */
  readonly events: readonly ReceivedEvent[];
  /** Number of comments received so far. */
  readonly comments: number;
  /** The response has ended, or the connection is gone. */
  readonly hasEnded: boolean;
  /** Waits for `count` events and returns all events received. */
  until(count: number): Promise<readonly ReceivedEvent[]>;
  /** Stops reading from the connection. */
  pause(): void;
  resume(): void;
  /** Cuts the connection. */
  vanish(): void;
}

function parseEvent(block: string): ReceivedEvent {
  const fields = new Map(
    block.split('\n').map((line) => line.split(/: (.*)/s) as [string, string]),
  );
  const data = fields.get('data');
  return {
    event: fields.get('event') ?? 'message',
    id: fields.get('id'),
    data: data === undefined ? undefined : JSON.parse(data),
  };
}

/** Parses events and comments from the response. Ignores `retry` lines. */
function read(response: IncomingMessage, events: ReceivedEvent[], onComment: () => void): void {
  let text = '';
  response.setEncoding('utf8');
  response.on('data', (chunk: string) => {
    const blocks = (text + chunk).split('\n\n');
    text = blocks.pop() ?? '';
    for (const block of blocks) {
      if (block.startsWith(':')) {
        onComment();
      } else if (!block.startsWith('retry: ')) {
        events.push(parseEvent(block));
      }
    }
  });
}

/** Rejects with a `BrokerError` when the stream is refused. */
export async function followEvents(
  url: string,
  { token, lastEventId }: { readonly token?: string; readonly lastEventId?: string },
): Promise<Follower> {
  const headers = {
    accept: 'text/event-stream',
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    ...(lastEventId === undefined ? {} : { 'last-event-id': lastEventId }),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { headers, agent: false }, resolve).on('error', reject);
  });
  if (response.statusCode !== 200) {
    const problem = (await response.toArray()).join('');
    throw new BrokerError((JSON.parse(problem) as { code: ErrorCode }).code);
  }
  const events: ReceivedEvent[] = [];
  let comments = 0;
  let hasEnded = false;
  response.on('close', () => {
    hasEnded = true;
  });
  response.on('error', () => {});
  read(response, events, () => {
    comments += 1;
  });
  return {
    headers: response.headers,
    events,
    get comments() {
      return comments;
    },
    get hasEnded() {
      return hasEnded;
    },
    until: async (count) => {
      await waitUntil(`${count} events have come`, () => events.length >= count);
      return events;
    },
    pause: () => response.pause(),
    resume: () => response.resume(),
    vanish: () => response.destroy(),
  };
}
