import { stripVTControlCharacters } from 'node:util';
import { renderToString } from 'ink';
import type { Picture } from '../../draw-frame.ts';
import type { TerminalStyle } from '../terminal-style.ts';
import { TerminalStyleContext } from './row.tsx';
import { ScreenLayout } from './screen-layout.tsx';

/** Draws a picture without a terminal. The text has Ink's escape sequences. */
export const renderStyledText = (picture: Picture, terminalStyle: TerminalStyle): string =>
  renderToString(
    <TerminalStyleContext value={terminalStyle}>
      <ScreenLayout {...picture} />
    </TerminalStyleContext>,
    { columns: picture.size.width },
  );

/** Draws a picture as text without styles. */
export const renderPlainText = (
  picture: Picture,
  terminalStyle: TerminalStyle = { colors: 0 },
): string =>
  stripVTControlCharacters(renderStyledText(picture, terminalStyle)).replace(/ +$/gm, '');
