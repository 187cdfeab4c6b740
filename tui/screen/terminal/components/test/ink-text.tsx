import { renderToString } from 'ink';
import type { Picture } from '../../../frame.ts';
import type { Look } from '../../look.ts';
import { FullScreen } from '../full-screen.tsx';
import { LookContext } from '../row.tsx';

/** The output of Ink for a picture, with its escape sequences. */
export const inkText = (picture: Picture, look: Look = { colors: 256 }): string =>
  renderToString(
    <LookContext value={look}>
      <FullScreen {...picture} />
    </LookContext>,
    { columns: picture.size.width },
  );
