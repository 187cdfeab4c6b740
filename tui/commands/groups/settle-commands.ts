import type { Readable } from 'node:stream';
import { limits } from '../../../proto/limits.ts';
import { parseKeepingNumbers } from '../../../proto/shared/text/json/parse-keeping-numbers.ts';
import type { Settled, SettleRefused, SettleRequest } from '../../client/client.ts';
import { omitUndefined } from '../../operations/omit-undefined.ts';
import { countText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { duration, flag, many, type OptionSet, text, type ValuesOf } from '../option.ts';
import { outgoingPayload } from '../parse/outgoing-payload.ts';
import { readPayloadLines } from '../parse/read-payload.ts';
import { type TextView, text as textView } from '../print/output-view.ts';
import type { GroupKind } from './group-kind.ts';

interface SettleVerb<O extends OptionSet> {
  readonly summary: string;
  readonly details?: string;
  /**
   * The words that report a successful ack, nack or similar command, printed before the number of
   * messages.
   */
  readonly done: string;
  readonly options: O;
  /** Options for the example in the help. */
  readonly example?: string;
  /** Builds the request for a batch of leases. By default it has only the leases. */
  readonly request?: (
    leases: string[],
    options: ValuesOf<O>,
    fetchLeaseMs: () => Promise<number>,
  ) => SettleRequest | Promise<SettleRequest>;
}

const settleCommand =
  <O extends OptionSet>(
    verb: keyof SettleRequest,
    { done, example = '', request, ...help }: SettleVerb<O>,
  ) =>
  (kind: GroupKind) =>
    defineCommand({
      ...help,
      name: `${kind.noun} ${verb}`,
      arguments: {
        name: kind.argument,
        lease: many(`Leases from ${kind.noun} receive; - reads them from stdin`),
      },
      examples: [
        `chasqui ${kind.noun} ${verb} ${kind.example} LEASE ${example}`.trim(),
        `chasqui ${kind.noun} receive ${kind.example} --count 10 | chasqui ${kind.noun} ${verb} ${kind.example} -`,
      ],
      client: true,
      view: settledView,
      sentence(rows) {
        const dead = verb === 'nack' ? rows.filter(({ outcome }) => outcome === 'dead').length : 0;
        const last = dead === 0 ? '' : ` No attempts left: ${countText(dead, 'new dead letter')}.`;
        return `${done} ${countText(rows.length, 'message')}.${last}`;
      },
      run({ args: { name, lease: leases }, options, context }) {
        const fetchLeaseMs = async () =>
          (await kind.calls(await context.client()).definition(name, context.call)).options.leaseMs;
        return settleLeases(context, { kind, name, leases }, async (batch) => ({
          ...((await request?.(batch, options, fetchLeaseMs)) ?? { [verb]: batch }),
          ...(Object(options).late && { late: true }),
        }));
      },
    });

const acking = { summary: 'Settle messages as done', done: 'Acked' };
const late = flag('Succeed even if a lease has expired, unless the message was delivered again', {
  shellOnly: true,
});
const plainAck = settleCommand('ack', { ...acking, options: { late } });
const queueAck = settleCommand('ack', {
  ...acking,
  options: {
    late,
    result: text('payload', 'Result for the sender: JSON or any text, up to 64 KiB', {
      shellOnly: true,
    }),
  },
  request(leases, { result }) {
    if (result === undefined) {
      return { ack: leases };
    }
    const typed = outgoingPayload(Buffer.from(result), { raw: false, contentType: undefined });
    const { payloadBase64: resultBase64, contentType } = typed;
    return { ackWithResult: leases.map((lease) => ({ lease, resultBase64, contentType })) };
  },
});

export const ack = (kind: GroupKind) => (kind.noun === 'queue' ? queueAck : plainAck)(kind);

/** The text that a nack or a rejection stores. Both commands take it as --error and as --reason. */
function failureText({
  error,
  reason,
}: Record<'error' | 'reason', string | undefined>): string | undefined {
  if (error !== undefined && reason !== undefined) {
    throw usageError('Give either --error or --reason.');
  }
  return error ?? reason;
}

export const nack = settleCommand('nack', {
  summary: 'Report a failure, so that messages are retried',
  details: 'After its last attempt, a message becomes a dead letter.',
  done: 'Nacked',
  options: {
    delay: duration('Deliver them again only after this time'),
    error: text('text', 'Error text to store with the message'),
    reason: text('text', 'The same as --error', { shellOnly: true }),
  },
  example: '--delay 30s --error "no stock"',
  request: (leases, options) => ({
    nack: leases.map((lease) => ({
      lease,
      ...omitUndefined({ delayMs: options.delay, error: failureText(options) }),
    })),
  }),
});

export const reject = settleCommand('reject', {
  summary: 'Move messages to the dead-letter queue (DLQ)',
  done: 'Rejected',
  options: {
    reason: text('text', 'Reason to store with the message'),
    error: text('text', 'The same as --reason', { shellOnly: true }),
  },
  example: '--reason "unknown customer"',
  request: (leases, options) => ({
    reject: leases.map((lease) => ({ lease, ...omitUndefined({ reason: failureText(options) }) })),
  }),
});

export const extend = settleCommand('extend', {
  summary: 'Extend leases (visibility timeouts)',
  done: 'Extended the lease of',
  options: {
    late,
    by: duration('How long from now; default the lease time of the queue or subscription'),
    progress: text('value', 'Progress for the sender: JSON or any text, up to 1 KiB', {
      shellOnly: true,
    }),
  },
  example: '--by 5m',
  async request(leases, { by, progress }, fetchLeaseMs) {
    const extension = {
      leaseMs: by ?? (await fetchLeaseMs()),
      progress: progress && jsonOrText(progress),
    };
    return { extend: leases.map((lease) => ({ lease, ...extension })) };
  },
});

function jsonOrText(typed: string): unknown {
  try {
    return parseKeepingNumbers(typed);
  } catch {
    return typed;
  }
}

export const release = settleCommand('release', {
  summary: 'Give messages back unhandled: no attempt is counted',
  done: 'Released',
  options: {},
});

type SettledLease = { readonly lease: string } & (Settled | SettleRefused);

const outcomeTexts: Record<Settled['outcome'], string> = {
  acked: 'the message is acked',
  returned: 'the message will be retried',
  dead: 'the message is now a dead letter',
  released: 'the message is released',
  extended: 'extended',
};

const settledView = (): TextView<{ readonly lease: string } & Settled> =>
  textView(({ lease, outcome, leaseUntil }) => {
    const until = leaseUntil === undefined ? '' : ` until ${leaseUntil}`;
    return `Lease ${lease}: ${outcomeTexts[outcome]}${until}.`;
  });

/**
 * Acks or otherwise settles leases, and yields a result for each, in order. A batch never waits for
 * more input, because its leases would run out.
 * @throws CommandError at a line of stdin that has no lease, after settling the leases before it
 */
async function* settleLeases(
  { client, call, shell }: CommandContext,
  {
    kind,
    name,
    leases,
  }: { readonly kind: GroupKind; readonly name: string; readonly leases: readonly string[] },
  requestOf: (leases: string[]) => Promise<SettleRequest>,
): AsyncGenerator<SettledLease, void, undefined> {
  const { messages } = kind.calls(await client());
  const settle = async (batch: string[]): Promise<SettledLease[]> => {
    const { results, repeated } = await messages.settle(name, await requestOf(batch), call);
    return results.map((result, index) => ({ ...explain(result, repeated), lease: batch[index]! }));
  };
  let count = 0;
  for await (const { found, wrongLine } of readLeases(leases, shell.stdin)) {
    for (let at = 0; at < found.length; at += limits.settleMax) {
      yield* await settle(found.slice(at, at + limits.settleMax));
    }
    count += found.length;
    if (wrongLine !== undefined) {
      throw wrongLineError(wrongLine, count);
    }
  }
}

function wrongLineError(line: number, before: number): CommandError {
  const problem = `Line ${line} of stdin is neither a lease nor a message with a \`lease\`.`;
  if (before === 0) {
    return usageError(`${problem} Nothing was settled.`);
  }
  return new CommandError(
    'partly_done',
    `${problem} The command settled ${countText(before, 'lease')} before it and none after it.`,
  );
}

/**
 * Reports a stale lease after a lost response as `outcome_unknown`: our own first try probably
 * settled it.
 */
function explain(result: Settled | SettleRefused, repeated: boolean): Settled | SettleRefused {
  if (!repeated || !('error' in result) || result.error.code !== 'stale_lease') {
    return result;
  }
  const detail =
    'An answer was lost and the lease has ended since: most likely this command settled it.';
  return { ...result, error: { code: 'outcome_unknown', detail } };
}

/** Leases that arrived together. */
interface LeaseGroup {
  readonly found: readonly string[];
  /** The number of the next line of stdin, from 1, if it has no lease. */
  readonly wrongLine?: number | undefined;
}

/**
 * Yields the leases in the arguments. `-` reads stdin: one lease per line, or the output of
 * `receive --json`.
 */
async function* readLeases(
  typed: readonly string[],
  stdin: Readable,
): AsyncGenerator<LeaseGroup, void, undefined> {
  const dash = typed.indexOf('-');
  yield { found: dash < 0 ? typed : typed.slice(0, dash) };
  if (dash < 0) {
    return;
  }
  // A line of `receive` is longer than its payload, which JSON may have escaped.
  for await (const lines of readPayloadLines(
    { argument: '-', file: undefined, stdin },
    limits.bodyBytesMax,
  )) {
    const leases = lines.map(({ bytes }) => leaseOfLine(Buffer.from(bytes).toString().trim()));
    const wrong = leases.indexOf(undefined);
    yield {
      found: (wrong < 0 ? leases : leases.slice(0, wrong)) as string[],
      wrongLine: lines[wrong]?.number,
    };
  }
  yield { found: typed.slice(dash).filter((lease) => lease !== '-') };
}

/** Extracts the lease token from a line of stdin. Returns undefined if it has none. */
function leaseOfLine(line: string): string | undefined {
  if (!line.startsWith('{')) {
    return /^[\w.-]+$/.test(line) ? line : undefined;
  }
  try {
    const { lease } = JSON.parse(line) as { lease?: unknown };
    return typeof lease === 'string' ? lease : undefined;
  } catch {
    return undefined;
  }
}
