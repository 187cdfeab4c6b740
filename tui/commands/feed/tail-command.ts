import type { Chasqui, FeedMessage, FeedMessageJson, FeedOptions } from '../../client/client.ts';
import { callAfter } from '../../client/internal.ts';
import { durationText } from '../../text/number-text.ts';
import { defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import type { GroupKind } from '../groups/group-kind.ts';
import { decodingOf, decodingOptions } from '../messages/decoding-options.ts';
import { type Argument, duration, integer } from '../option.ts';
import { text } from '../print/output-view.ts';
import { feedLine } from '../queues/message-view.ts';

interface Tail {
  readonly noun: string;
  readonly argument: Argument<string>;
  /** Arguments for the examples in the help. */
  readonly examples: readonly string[];
  open(
    client: Chasqui,
    name: string,
    options: FeedOptions,
  ): AsyncGenerator<FeedMessage, void, undefined>;
}

/** Defines the `tail` command for queues, subscriptions or topics. */
export const tailCommand = ({ noun, argument, examples, open }: Tail) =>
  defineCommand({
    name: `${noun} tail`,
    summary: 'Watch messages as they come in, without receiving them',
    details:
      'Shows new messages until Ctrl-C. If printing cannot keep up, some are skipped and a note says how many.',
    arguments: { name: argument },
    options: {
      count: integer('Stop after this many messages'),
      timeout: duration('Stop after this time without a message; exit code 8 if none came at all'),
      ...decodingOptions,
    },
    examples: examples.map((what) => `chasqui ${noun} tail ${what}`),
    client: true,
    stopsWithReader: true,
    stopsCleanly: ({ count }) => count === undefined,
    view: (options) => {
      const decoding = decodingOf(options);
      return text<FeedMessageJson>((message) => feedLine(message, decoding));
    },
    async *run({ args: { name }, options, context }) {
      const { count = Number.POSITIVE_INFINITY, timeout } = options;
      const client = await context.client();
      const idle = new AbortController();
      const startTimer = () =>
        timeout === undefined ? undefined : callAfter(timeout, () => idle.abort());
      const signal = AbortSignal.any([context.signal, idle.signal]);
      const onDropped = (dropped: number | undefined) => {
        context.note(
          dropped === undefined
            ? 'Some messages may be missing here.'
            : `${dropped} messages are missing here.`,
        );
      };
      let shown = 0;
      let stopTimer = startTimer();
      try {
        const feed = open(client, name, {
          signal,
          onDropped,
          onOpen: () => context.note(`Watching ${name}.`),
        });
        for await (const message of feed) {
          yield message.toJSON();
          shown += 1;
          if (shown >= count) {
            return;
          }
          stopTimer?.();
          stopTimer = startTimer();
        }
      } finally {
        stopTimer?.();
      }
      context.signal.throwIfAborted();
      if (shown === 0) {
        throw new CommandError(
          'nothing_received',
          `Nothing came within ${durationText(timeout ?? 0)}.`,
        );
      }
    },
  });

export const tail = (kind: GroupKind) =>
  tailCommand({
    noun: kind.noun,
    argument: kind.argument,
    examples: [kind.example, `${kind.example} --json | jq -c '.payload'`],
    open: (client, name, options) => kind.group(client, name).feed(options),
  });
