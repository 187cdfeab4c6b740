import { thousandsText } from '../../text/number-text.ts';
import { moveActions, type Pane, type ScreenAction } from '../page.ts';
import { type Box, clamp, type Size } from '../terminal/areas-and-borders.ts';
import { type Line, span } from '../terminal/styled-line.ts';

/** Lines that are drawn only when they become visible. A plain array also fits. */
export interface LazyLines {
  readonly length: number;
  slice(from: number, to: number): Line[];
}

type Content = (size: Size) => Omit<Box, 'lines'> & { readonly lines: LazyLines };

/** A pane that scrolls through lines, without a cursor. */
export class TextPane implements Pane {
  /** The first visible line. */
  top = 0;
  #height = 1;
  #topMax = Infinity;
  readonly #content: Content;
  readonly #actions: () => readonly ScreenAction[];

  constructor(content: Content, actions: () => readonly ScreenAction[] = () => []) {
    this.#content = content;
    this.#actions = actions;
  }

  draw(size: Size): Box {
    const box = this.#content(size);
    this.#height = size.height;
    this.#topMax = box.lines.length - size.height;
    this.top = clamp(this.top, 0, this.#topMax);
    const end = this.top + size.height;
    const foot =
      this.#topMax > 0
        ? [span(`line ${thousandsText(end)} of ${thousandsText(box.lines.length)}`, 'muted')]
        : [];
    return { foot, ...box, lines: box.lines.slice(this.top, end) };
  }

  actions(): ScreenAction[] {
    const scroll = (by: number): void => {
      this.top = by === -Infinity ? 0 : clamp(this.top + by, 0, this.#topMax);
    };
    return [...this.#actions(), ...moveActions(this.#height, scroll)];
  }
}
