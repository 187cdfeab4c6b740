import { renderToString } from 'ink';
import type { Picture } from '../../../frame.ts';
import { FullScreen } from '../full-screen.tsx';

/** The output of Ink for a picture, with its escape sequences. */
export const inkText = (picture: Picture): string =>
  renderToString(<FullScreen {...picture} />, { columns: picture.size.width });
