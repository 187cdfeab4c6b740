import { markOfContext } from '../../operations/list-saved-contexts.ts';
import { flag } from '../option.ts';

/** Ink and React are imported only here, because loading them takes a second. */
const load = () => import('../../screen/terminal/run-screen.tsx');
export type OpenScreenOptions = Parameters<Awaited<ReturnType<typeof load>>['runScreen']>[0];

/** Runs the screen until the user quits. Returns whether the local broker should keep running. */
export async function openScreen(
  options: OpenScreenOptions,
): Promise<{ readonly isKept: boolean }> {
  const mark = await markOfContext(options.contextName);
  const { runScreen } = await load();
  return { isKept: (await runScreen({ ...options, mark })) === 'keep' };
}

export const noMouse = flag('Leave the mouse to the terminal: the UI ignores clicks and the wheel');

/** The terminal UI's settings that come from command-line flags. */
export type ScreenFlags = Pick<
  OpenScreenOptions,
  'view' | 'isReadOnly' | 'noMouse' | 'hasBell' | 'target' | 'schema'
>;
