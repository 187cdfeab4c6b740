import type { TakeBackResult } from '../../client/client.ts';
import { hasErrorCode } from '../../operations/has-error-code.ts';
import { ageText, countText } from '../../text/number-text.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { confirmFlag, planOnce, requirePermission } from '../confirm.ts';
import { many } from '../option.ts';
import { text } from '../print/output-view.ts';
import type { RefusedItem } from '../print/report-error.ts';
import { needsPermission } from '../resource-commands.ts';
import { canAsk } from '../shell/shell.ts';
import type { GroupKind } from './group-kind.ts';
import { fetchShownMessage, refusalOfItem } from './purge-pause-delete-commands.ts';

type Taken = TakeBackResult & { readonly id: string; readonly warning: string };

const warning = 'The worker may still finish the job, but it cannot ack it.';

export const takeBack = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} take-back`,
    summary: 'Take messages back from a hung worker',
    details: `This counts as a failed attempt. On a last attempt the message becomes a dead letter, so the command asks first. ${warning}`,
    arguments: { name: kind.argument, id: many('Ids of leased messages') },
    options: { yes: confirmFlag },
    examples: [`chasqui ${kind.noun} take-back ${kind.example} 7-1234`],
    client: true,
    needs: needsPermission(kind, 'redrive'),
    question: async ({ args, context }) => {
      const { id: ids } = args;
      const what = ids.length === 1 ? `message ${ids[0]}` : countText(ids.length, 'message');
      const last = lastAttemptText(await leasesOf(kind, args, context));
      return `${last ?? 'This counts as a failed attempt.'} Take back ${what}?`;
    },
    sentence: (rows: readonly Taken[]) =>
      `${rows.length === 1 ? takenText(rows[0]!) : `${rows.length} messages taken back.`} ${warning}`,
    view: () => text((row: Taken) => `${takenText(row)}\n${warning}`),
    async *run({ args, options: { yes }, context }) {
      const { messages } = kind.calls(await context.client());
      const leases = await leasesOf(kind, args, context);
      const last = lastAttemptText(leases);
      if (last !== undefined && !yes && !context.screen && !canAsk(context.shell)) {
        // --yes would not help a user who lacks the permission.
        await requirePermission(needsPermission(kind, 'redrive')(args), context);
        throw new CommandError('not_confirmed', `${last} Without a terminal, this needs --yes.`);
      }
      if (last !== undefined) {
        await context.confirm();
      }
      for (const { id, attempt, error: refusal } of leases) {
        if (refusal !== undefined) {
          yield { id, error: refusal };
          continue;
        }
        try {
          // The attempt that the user saw is named, because the next one may be the last, or have a
          // healthy worker.
          yield {
            id,
            ...(await messages.takeBack(args.name, id, { ...context.call, attempt })),
            warning,
          };
        } catch (error) {
          yield { id, error: refusalOfItem(error) };
        }
      }
    },
  });

/** The lease of a message, as the user is asked about it. */
interface SeenLease {
  readonly id: string;
  readonly attempt?: number;
  /**
   * Whether the running attempt is the last one. It is `unknown` to a user who may not read the
   * message.
   */
  readonly isLast?: 'yes' | 'no' | 'unknown';
  /** The reason why there is nothing to take back. */
  readonly error?: RefusedItem['error'];
}

/** Reads the running attempt of each message, once for the question and the run. */
function leasesOf(
  kind: GroupKind,
  args: { name: string; id: readonly string[] },
  context: CommandContext,
) {
  return planOnce(args, async () => {
    const leases: SeenLease[] = [];
    for (const id of args.id) {
      leases.push(await leaseOf(kind, args.name, id, context));
    }
    return leases;
  });
}

async function leaseOf(
  kind: GroupKind,
  name: string,
  id: string,
  context: CommandContext,
): Promise<SeenLease> {
  try {
    const group = (await fetchShownMessage(id, context)).groups.find(
      (one) => one.kind === kind.word && one.name === name,
    );
    // The node knows whether the name or the id is wrong.
    if (group === undefined) {
      return { id };
    }
    if (group.state !== 'leased') {
      return { id, error: { code: 'not_leased' } };
    }
    return { id, attempt: group.attempts + 1, isLast: group.lastAttempt ? 'yes' : 'no' };
  } catch (thrown) {
    const error = refusalOfItem(thrown);
    // A message that the user may not read is reported as missing, without a detail.
    return error.code === 'message_not_found' && !error.detail
      ? hiddenLease(kind, name, id, context)
      : { id, error };
  }
}

/**
 * Looks for a message without a status among the leased ones. A reader of a subscription may lack
 * the permission for its topic.
 */
async function hiddenLease(
  kind: GroupKind,
  name: string,
  id: string,
  context: CommandContext,
): Promise<SeenLease> {
  const { messages } = kind.calls(await context.client());
  try {
    for await (const found of messages.search(name, id, { ...context.call, state: 'leased' })) {
      if (found.id === id) {
        return { id, attempt: found.attempts + 1, isLast: 'unknown' };
      }
    }
    return {
      id,
      error: {
        code: 'not_leased',
        detail: `The ${kind.word} ${name} has no leased message ${id}.`,
      },
    };
  } catch (error) {
    if (hasErrorCode(error, 'forbidden')) {
      return { id, isLast: 'unknown' };
    }
    throw error;
  }
}

function lastAttemptText(leases: readonly SeenLease[]): string | undefined {
  const sentences = [knownLastText(leases), unknownText(leases)];
  return sentences.filter(Boolean).join(' ') || undefined;
}

function unknownText(leases: readonly SeenLease[]): string | undefined {
  const unknown = leases.filter(({ isLast }) => isLast === 'unknown');
  if (unknown.length === 0) {
    return undefined;
  }
  return unknown.length === 1
    ? `Message ${unknown[0]!.id} is missing or hidden from you. It may be on its last attempt, and become a dead letter.`
    : `${unknown.length} messages are missing or hidden from you. They may be on their last attempt, and become dead letters.`;
}

function knownLastText(leases: readonly SeenLease[]): string | undefined {
  const last = leases.filter(({ isLast }) => isLast === 'yes');
  if (last.length === 0) {
    return undefined;
  }
  return last.length === 1
    ? `Message ${last[0]!.id} is on its last attempt, and will become a dead letter.`
    : `${last.length} messages are on their last attempt, and will become dead letters.`;
}

function takenText({ id, consumer, attempt, state, dueAt }: Taken): string {
  const next = {
    ready: 'is ready again',
    scheduled: `is retried in ${ageText(dueAt, -1)}`,
    dead: 'is a dead letter',
    expired: 'has expired',
    dropped: 'is dropped, for a replacement or by a full queue',
  };
  return `Took ${id} back from ${consumer}. Attempt ${attempt} counts as failed, and the message ${next[state]}.`;
}
