import { limits } from '../../../proto/limits.ts';
import { nackBackoff } from '../../client/internal.ts';
import { defineCommand } from '../command.ts';
import { duration, flag, integer, many, text } from '../option.ts';
import { text as textView } from '../print/output-view.ts';
import type { GroupKind } from './group-kind.ts';
import { ProgramRunner } from './program-runner.ts';

const results = flag(
  "Store each program's stdout as the result of its message; more than 64 KiB makes a dead letter",
);

export const work = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} work`,
    summary: 'Run a program for each message',
    details: [
      'The program gets the payload on stdin; CHASQUI_ID, CHASQUI_ATTEMPT, CHASQUI_LAST_ATTEMPT (true or false), CHASQUI_KEY, CHASQUI_ADDRESS and CHASQUI_HEADERS (a JSON object) are in its environment. A NUL character in the key is replaced by ␀.',
      'Exit code 0 acks the message. 75 means a temporary failure, such as a database outage: the message is retried at once, then with backoff from 1 s to 1 min, and no attempt is counted. Any other code fails the attempt, and the exception of a Python traceback on stderr becomes its error. The message is then retried with exponential backoff, and becomes a dead letter after its last attempt.',
      'Leases are extended while programs run. After Ctrl-C or SIGTERM, the worker takes no more messages and waits for the running programs. A second signal kills them. After SIGTERM the exit code is 0.',
      'A program that exceeds --job-timeout or --stop-grace gets SIGTERM, and SIGKILL 4 s later. Its message is not acked, whatever the exit code.',
    ].join('\n'),
    arguments: { name: kind.argument, command: many('Program and its arguments, after --') },
    options: {
      concurrency: integer('How many programs run at once; default 1'),
      count: integer('Stop after this many messages'),
      timeout: duration('Stop after this time without work; otherwise at Ctrl-C'),
      jobTimeout: duration('Stop a program that runs longer than this, and fail its attempt', {
        min: 1,
        max: limits.delayMsMax,
      }),
      stopGrace: duration('After Ctrl-C or SIGTERM, stop programs that still run after this time', {
        max: limits.delayMsMax,
      }),
      lease: duration(
        `Lease time (visibility timeout), extended automatically; default the ${kind.word}'s`,
      ),
      consumer: text('name', 'Name in the list of consumers; default the user name'),
      ...(kind.noun === 'queue' ? { results } : {}),
    },
    examples: [
      `chasqui ${kind.noun} work ${kind.example} -- sh -c 'jq .n >> numbers'`,
      `chasqui ${kind.noun} work ${kind.example} --concurrency 4 -- ./send-mail`,
      `chasqui ${kind.noun} work ${kind.example} --timeout 5s -- ./handle-order`,
    ],
    client: true,
    stopsCleanly: ({ count }) => count === undefined,
    view: () => textView(() => ''),
    async run({ args: { name, command }, options, context }) {
      const client = await context.client();
      const runner = new ProgramRunner(command, {
        ...options,
        results: Boolean(options.results),
        backoff: nackBackoff,
        context,
      });
      await kind.group(client, name).work((message, { signal }) => runner.handle(message, signal), {
        concurrency: options.concurrency,
        timeoutMs: options.jobTimeout,
        // By default a stop waits for the programs, however long they take.
        stopGraceMs: options.stopGrace ?? limits.delayMsMax,
        leaseMs: options.lease,
        consumer: options.consumer,
        results: Boolean(options.results),
        signal: runner.stopped,
        onError: (error, message) => runner.reportError(error, message),
      });
      runner.finish();
      return undefined;
    },
  });
