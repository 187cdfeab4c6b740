import { usageError } from '../commands/command-error.ts';
import type { ScreenFrame } from './draw-frame.ts';
import type { ScreenOptions, Terminal } from './screen.ts';
import { ScreenSession } from './screen-session.ts';
import { isTooSmall, type Size, smallestSize } from './terminal/areas-and-borders.ts';
import { renderPlainText, renderStyledText } from './terminal/components/render-to-text.tsx';
import { detectTerminalStyle } from './terminal/terminal-style.ts';
import { views } from './views/views.ts';

const noTerminal: Terminal = {
  copy: async () => 'asked',
  setTitle: () => {},
  ring: () => {},
  lend: async () => {},
  quit: () => {},
};

/** Returns the first complete frame as text. Rejects if the node does not respond. */
export async function takeSnapshot(
  options: ScreenOptions,
  size: Size,
  hasColor: boolean,
  signal: AbortSignal,
): Promise<string> {
  if (isTooSmall(size)) {
    throw usageError(`The smallest size is ${smallestSize.width}x${smallestSize.height}.`);
  }
  const { promise, resolve, reject } = Promise.withResolvers<ScreenFrame>();
  const session: ScreenSession = new ScreenSession(views, options, noTerminal, (frame) => {
    const { connection } = session.screen;
    const { error } = options.view === 'cluster' ? connection.cluster() : connection.totals();
    if (error !== undefined && options.view !== 'contexts') {
      reject(error);
    } else if (session.isSettled) {
      resolve(frame);
    }
  });
  signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  try {
    session.screen.size = size;
    session.update();
    const { picture } = await promise;
    return hasColor
      ? renderStyledText(picture, {
          ...detectTerminalStyle(process.env, 8),
          colors: 256,
          isAscii: false,
        })
      : renderPlainText(picture);
  } finally {
    await session.stop();
  }
}
