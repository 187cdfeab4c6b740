import { markOfContext } from '../../operations/list-saved-contexts.ts';
import type { ProtoSchema } from '../../payloads/proto-schema.ts';
import type { CommandContext } from '../command.ts';
import { usageError } from '../command-error.ts';
import { connectionTargetOf } from '../connection/connection-target.ts';
import type { Option } from '../option.ts';
import type { ViewName } from './view-names.ts';

/** Most columns or rows of a text screenshot of the terminal UI. No terminal has more. */
const sideMax = 1_000;

export const sizeOption: Option<{ columns: number; rows: number } | undefined> = {
  describe: 'Columns and rows of the snapshot; default 120x40',
  placeholder: 'CxR',
  absent: undefined,
  parse: (typed) => {
    const [, columns, rows] = (/^(\d{1,4})x(\d{1,4})$/.exec(typed) ?? []).map(Number);
    if (columns === undefined || rows === undefined || columns > sideMax || rows > sideMax) {
      throw usageError(
        `"${typed}" is not a size; write it like 120x40, each side at most ${sideMax}.`,
      );
    }
    return { columns, rows };
  },
};

interface SnapshotWanted {
  readonly size: { readonly columns: number; readonly rows: number } | undefined;
  readonly view: ViewName | 'flow' | undefined;
  readonly color: boolean;
  readonly readOnly: boolean;
  readonly schema: ProtoSchema | undefined;
}

/** Renders one frame of the terminal UI as text. */
export async function snapshot(wanted: SnapshotWanted, context: CommandContext): Promise<string> {
  const client = await context.client();
  const { takeSnapshot } = await import('../../screen/snapshot.ts');
  const contextName = client.context ?? client.nodes[0]!;
  const {
    size = { columns: 120, rows: 40 },
    view = 'queues',
    color,
    schema,
    readOnly: isReadOnly,
  } = wanted;
  const mark = await markOfContext(contextName);
  const options = {
    client,
    contextName,
    mark,
    view,
    isReadOnly,
    schema,
    target: connectionTargetOf(context),
  };
  return await takeSnapshot(
    options,
    { width: size.columns, height: size.rows },
    color,
    context.signal,
  );
}
