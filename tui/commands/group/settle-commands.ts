import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { limits } from '../../../proto/limits.ts';
import type { Settled, SettleRefused, SettleRequest } from '../../client/client.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { type Argument, duration, many, text } from '../option.ts';
import { decodePieces } from '../parse/decode-text.ts';
import { defined } from '../parse/defined.ts';
import { countText, durationText } from '../print/units.ts';
import { type TextView, text as textView } from '../print/view.ts';
import type { GroupKind } from './group-kind.ts';

export const ack = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} ack`,
    summary: 'Settle messages as done',
    arguments: { name: kind.argument, lease: leasesArgument(kind) },
    options: {},
    examples: [
      `chasqui ${kind.noun} ack ${kind.example} LEASE`,
      `chasqui ${kind.noun} receive ${kind.example} --count 10 | chasqui ${kind.noun} ack ${kind.example} -`,
    ],
    client: true,
    view: settledView,
    run: ({ args: { name, lease: leases }, context }) =>
      settleLeases(context, { kind, name, leases }, (batch) => ({ ack: batch })),
  });

export const nack = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} nack`,
    summary: 'Give messages back to be tried again',
    details: 'After the last attempt the message goes to the dead letters.',
    arguments: { name: kind.argument, lease: leasesArgument(kind) },
    options: {
      delay: duration('Deliver them again only after this time'),
      error: text('text', 'Error text to store with the message'),
    },
    examples: [`chasqui ${kind.noun} nack ${kind.example} LEASE --delay 30s --error "no stock"`],
    client: true,
    view: settledView,
    run({ args: { name, lease: leases }, options: { delay, error }, context }) {
      const more = defined({ delayMs: delay, error });
      return settleLeases(context, { kind, name, leases }, (batch) => ({
        nack: batch.map((lease) => ({ lease, ...more })),
      }));
    },
  });

export const reject = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} reject`,
    summary: 'Move messages to the dead letters',
    arguments: { name: kind.argument, lease: leasesArgument(kind) },
    options: { reason: text('text', 'Reason to store with the message') },
    examples: [`chasqui ${kind.noun} reject ${kind.example} LEASE --reason "unknown customer"`],
    client: true,
    view: settledView,
    run({ args: { name, lease: leases }, options, context }) {
      const more = defined({ reason: options.reason });
      return settleLeases(context, { kind, name, leases }, (batch) => ({
        reject: batch.map((lease) => ({ lease, ...more })),
      }));
    },
  });

export const extend = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} extend`,
    summary: 'Extend leases',
    arguments: { name: kind.argument, lease: leasesArgument(kind) },
    options: { by: duration(`How long from now; default ${durationText(limits.leaseMsDefault)}`) },
    examples: [`chasqui ${kind.noun} extend ${kind.example} LEASE --by 5m`],
    client: true,
    view: settledView,
    run({ args: { name, lease: leases }, options: { by: leaseMs = limits.leaseMsDefault }, context }) {
      return settleLeases(context, { kind, name, leases }, (batch) => ({
        extend: batch.map((lease) => ({ lease, leaseMs })),
      }));
    },
  });

export const release = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} release`,
    summary: 'Give messages back unhandled: no attempt is counted',
    arguments: { name: kind.argument, lease: leasesArgument(kind) },
    options: {},
    examples: [`chasqui ${kind.noun} release ${kind.example} LEASE`],
    client: true,
    view: settledView,
    run: ({ args: { name, lease: leases }, context }) =>
      settleLeases(context, { kind, name, leases }, (batch) => ({ release: batch })),
  });

const leasesArgument = ({ noun }: GroupKind): Argument<readonly string[]> =>
  many(`Leases that ${noun} receive printed; - reads them from stdin`);

type SettledLease = { readonly lease: string } & (Settled | SettleRefused);

const settledView = (): TextView<{ readonly lease: string } & Settled> =>
  textView(({ lease, outcome, leaseUntil }) => {
    const until = leaseUntil === undefined ? '' : ` until ${leaseUntil}`;
    return `${outcome}${until}  ${lease}`;
  });

/**
 * Acks or otherwise settles leases in batches, and yields a result for each, in order.
 * @throws CommandError at a line of stdin that has no lease, after settling the leases before it
 */
async function* settleLeases(
  { client, call, shell }: CommandContext,
  { kind, name, leases }: { readonly kind: GroupKind; readonly name: string; readonly leases: readonly string[] },
  requestOf: (leases: string[]) => SettleRequest,
): AsyncGenerator<SettledLease, void, undefined> {
  const { messages } = kind.groups(await client());
  const settle = async (batch: string[]): Promise<SettledLease[]> => {
    const { results, repeated } = await messages.settle(name, requestOf(batch), call);
    return results.map((result, index) => ({ ...explain(result, repeated), lease: batch[index]! }));
  };
  let batch: string[] = [];
  let count = 0;
  let wrongLine: number | undefined;
  for await (const lease of readLeases(leases, shell.stdin)) {
    if (typeof lease !== 'string') {
      wrongLine = lease.wrongLine;
      break;
    }
    count += 1;
    batch.push(lease);
    if (batch.length < limits.settleMax) continue;
    yield* await settle(batch);
    batch = [];
  }
  if (batch.length > 0) yield* await settle(batch);
  if (wrongLine !== undefined) throw wrongLineError(wrongLine, count);
}

function wrongLineError(line: number, before: number): CommandError {
  const fault = `Line ${line} of stdin is neither a lease nor a message with a \`lease\`.`;
  if (before === 0) return usageError(`${fault} Nothing was settled.`);
  return new CommandError(
    'partly_done',
    `${fault} The command settled ${countText(before, 'lease')} before it and none after it.`,
  );
}

/** Reports a stale lease after a lost response as `outcome_unknown`: our own first try probably settled it. */
function explain(result: Settled | SettleRefused, repeated: boolean): Settled | SettleRefused {
  if (!repeated || !('error' in result) || result.error.code !== 'stale_lease') return result;
  const detail = 'An answer was lost and the lease has ended since: most likely this command settled it.';
  return { ...result, error: { code: 'outcome_unknown', detail } };
}

/** The number of a line of stdin, from 1, that has no lease. */
interface WrongLine {
  readonly wrongLine: number;
}

/**
 * Yields the leases in the arguments. `-` reads stdin: one lease per line, or the output of `receive --json`. Stops
 * after an invalid line.
 */
async function* readLeases(
  typed: readonly string[],
  stdin: Readable,
): AsyncGenerator<string | WrongLine, void, undefined> {
  for (const lease of typed) {
    if (lease !== '-') {
      yield lease;
      continue;
    }
    let number = 0;
    for await (const line of createInterface({
      input: Readable.from(decodePieces(stdin)),
      crlfDelay: Number.POSITIVE_INFINITY,
    })) {
      number += 1;
      if (line.trim() === '') continue;
      const found = leaseOfLine(line.trim());
      yield found ?? { wrongLine: number };
      if (found === undefined) return;
    }
  }
}

/** Extracts the lease token from a line of stdin. Returns undefined if it has none. */
function leaseOfLine(line: string): string | undefined {
  if (!line.startsWith('{')) return /^[\w.-]+$/.test(line) ? line : undefined;
  try {
    const { lease } = JSON.parse(line) as { lease?: unknown };
    return typeof lease === 'string' ? lease : undefined;
  } catch {
    return undefined;
  }
}
