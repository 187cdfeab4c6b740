import type { TakeBackResult } from '../../client/client.ts';
import { ageText, countText } from '../../text/numbers.ts';
import { type CommandContext, defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { confirmFlag } from '../confirm.ts';
import { many } from '../option.ts';
import { text } from '../print/view.ts';
import { right } from '../resource-commands.ts';
import { canAsk } from '../shell/shell.ts';
import type { GroupKind } from './group-kind.ts';
import { refusalOfItem, shownMessage } from './manage-commands.ts';

type Taken = TakeBackResult & { readonly id: string; readonly warning: string };

const warning = 'The worker may still finish the job, but it cannot ack it.';

export const takeBack = (kind: GroupKind) =>
  defineCommand({
    name: `${kind.noun} take-back`,
    summary: 'Take messages back from a worker that hangs',
    details: `This counts as a failed attempt. On a last attempt the message becomes a dead letter, so the command asks first. ${warning}`,
    arguments: { name: kind.argument, id: many('Ids of leased messages') },
    options: { yes: confirmFlag },
    examples: [`chasqui ${kind.noun} take-back ${kind.example} 7-1234`],
    client: true,
    needs: right(kind, 'redrive'),
    question: async ({ args: { name, id: ids }, context }) => {
      const what = ids.length === 1 ? `message ${ids[0]}` : countText(ids.length, 'message');
      const last = lastAttemptText(await leasesOf(kind, name, ids, context));
      return `${last ?? 'This counts as a failed attempt.'} Take back ${what}?`;
    },
    sentence: (rows: readonly Taken[]) =>
      `${rows.length === 1 ? takenText(rows[0]!) : `${rows.length} messages taken back.`} ${warning}`,
    view: () => text((row: Taken) => `${takenText(row)}\n${warning}`),
    async *run({ args: { name, id: ids }, options: { yes }, context }) {
      const { messages } = kind.calls(await context.client());
      const leases = await leasesOf(kind, name, ids, context);
      const last = lastAttemptText(leases);
      if (last !== undefined && !yes && !context.screen && !canAsk(context.shell))
        throw new CommandError('not_confirmed', `${last} Without a terminal, this needs --yes.`);
      if (last !== undefined) await context.confirm();
      for (const { id, attempt } of leases) {
        try {
          // The attempt that the user saw is named, because the next one may be the last, or have a healthy worker.
          yield { id, ...(await messages.takeBack(name, id, { ...context.call, attempt })), warning };
        } catch (error) {
          yield { id, error: refusalOfItem(error) };
        }
      }
    },
  });

interface SeenLease {
  readonly id: string;
  readonly attempt?: number | undefined;
  readonly isLast?: boolean | undefined;
}

/** Reads the next or running attempt of each message. The node refuses an unknown id later, with the reason. */
async function leasesOf({ word }: GroupKind, name: string, ids: readonly string[], context: CommandContext) {
  const leases: SeenLease[] = [];
  for (const id of ids) {
    const message = await shownMessage(id, context).catch((error) => void refusalOfItem(error));
    const group = message?.groups.find((one) => one.kind === word && one.name === name);
    leases.push({ id, attempt: group && group.attempts + 1, isLast: group?.lastAttempt });
  }
  return leases;
}

function lastAttemptText(leases: readonly SeenLease[]): string | undefined {
  const last = leases.filter(({ isLast }) => isLast);
  if (last.length === 0) return undefined;
  return last.length === 1
    ? `Message ${last[0]!.id} is on its last attempt, and will become a dead letter.`
    : `${last.length} messages are on their last attempt, and will become dead letters.`;
}

function takenText({ id, consumer, attempt, state, dueAt }: Taken): string {
  const next = { ready: 'is ready again', scheduled: `is retried in ${ageText(dueAt, -1)}`, dead: 'is a dead letter' };
  return `Took ${id} back from ${consumer}. Attempt ${attempt} counts as failed, and the message ${next[state]}.`;
}
