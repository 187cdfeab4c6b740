import { stripVTControlCharacters } from 'node:util';
import { renderToString } from 'ink';
import type { Picture } from '../../frame.ts';
import type { Look } from '../look.ts';
import { FullScreen } from './full-screen.tsx';
import { LookContext } from './row.tsx';

/** Draws a picture without a terminal. The text has Ink's escape sequences. */
export const styledText = (picture: Picture, look: Look): string =>
  renderToString(
    <LookContext value={look}>
      <FullScreen {...picture} />
    </LookContext>,
    { columns: picture.size.width },
  );

/** Draws a picture as text without styles. */
export const plainText = (picture: Picture, look: Look = { colors: 0 }): string =>
  stripVTControlCharacters(styledText(picture, look)).replace(/ +$/gm, '');
