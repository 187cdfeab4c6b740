// A rule moves the matches of a search between the states `ready` and `postponed`. So a command
// that reads one of these states reports the matches in the other.
import type { Matches } from '../../client/client.ts';
import { matchPages } from '../../client/internal.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import type { CommandContext } from '../command.ts';
import { connectionTargetOf } from '../connection/connection-target.ts';
import type { GroupKind } from './group-kind.ts';

interface Searched {
  readonly name: string;
  readonly search: string;
  readonly state: string;
}

/** Prints the command for the matches in the other state, if there are any. */
export async function reportOtherMatches(
  kind: GroupKind,
  verb: 'browse' | 'delete',
  searched: Searched,
  context: CommandContext,
): Promise<void> {
  const isSilent = context.common.quiet && context.screen === undefined;
  const other = isSilent ? undefined : await otherStateOf(kind, searched, context);
  if (other === undefined) {
    return;
  }

  const options = ['--search', searched.search, '--state', other];
  const command = formatCommand(
    connectionTargetOf(context),
    `${kind.noun} ${verb}`,
    [searched.name],
    options,
  );
  const purpose = verb === 'browse' ? 'see' : 'delete';
  context.note(`Some ${other} messages match. To ${purpose} them: ${command}`);
}

async function otherStateOf(
  kind: GroupKind,
  { name, search, state }: Searched,
  { client, call }: CommandContext,
): Promise<Matches['state'] | undefined> {
  const groups = kind.calls(await client());
  const ifMatching = async (other: Matches['state']) => {
    const read = groups.messages.matches.idReader(name, { state: other, search }, call);
    for await (const { ids } of matchPages(read)) {
      if (ids.length > 0) {
        return other;
      }
    }
    return undefined;
  };

  if (state === 'postponed') {
    return ifMatching('ready');
  }
  if (state !== 'ready' || !(await groups.info(name, call)).postponed) {
    return undefined;
  }
  return ifMatching('postponed');
}
