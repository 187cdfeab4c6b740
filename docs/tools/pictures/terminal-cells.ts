/** An index into the terminal's sixteen colours, a CSS colour, or undefined for the default. */
export type Colour = number | string | undefined;

/** The style of a terminal cell. */
interface CellStyle {
  readonly foreground: Colour;
  readonly background: Colour;
  readonly bold: boolean;
  readonly dim: boolean;
  readonly underline: boolean;
  readonly inverse: boolean;
}

/** A piece of text in one style. */
export interface CellRun {
  readonly text: string;
  readonly style: CellStyle;
}

const plain: CellStyle = {
  foreground: undefined,
  background: undefined,
  bold: false,
  dim: false,
  underline: false,
  inverse: false,
};

// biome-ignore lint/suspicious/noControlCharactersInRegex: these sequences begin with one
const styling = /\u001b\[([\d;]*)m/;

/**
 * Splits each row of a captured screen into runs of one style. A style continues in the next row.
 */
export function readCells(styled: string): CellRun[][] {
  let style = plain;
  return styled
    .replace(/\n$/, '')
    .split('\n')
    .map((row) => {
      const runs: CellRun[] = [];
      // Splitting by a group gives text and parameters alternately.
      for (const [index, part] of row.split(styling).entries()) {
        if (index % 2 === 1) {
          style = (part.match(/[34]8;5;\d+|[34]8;2(;\d+){3}|\d+/g) ?? ['0']).reduce(
            withParameter,
            style,
          );
        } else if (part !== '') {
          runs.push({ text: part, style });
        }
      }
      return runs;
    });
}

const attributes: Readonly<Record<number, Partial<CellStyle>>> = {
  0: plain,
  1: { bold: true },
  2: { dim: true },
  4: { underline: true },
  7: { inverse: true },
  22: { bold: false, dim: false },
  24: { underline: false },
  27: { inverse: false },
  39: { foreground: undefined },
  49: { background: undefined },
};

/**
 * Converts one of the 256 colours: the terminal's sixteen, a cube of six levels, and a ramp of
 * greys.
 */
function indexed(index: number): Colour {
  const level = (step: number) => [0, 95, 135, 175, 215, 255][Math.floor((index - 16) / step) % 6];
  return index < 16
    ? index
    : `rgb(${[36, 6, 1].map((step) => (index < 232 ? level(step) : 10 * index - 2_312))})`;
}

function withParameter(style: CellStyle, text: string): CellStyle {
  const [parameter = 0, mode, ...rest] = text.split(';').map(Number);
  if (mode !== undefined) {
    return {
      ...style,
      [parameter === 38 ? 'foreground' : 'background']:
        mode === 5 ? indexed(rest[0]!) : `rgb(${rest})`,
    };
  }
  const within = (from: number): boolean => parameter >= from && parameter < from + 8;
  if (within(30)) {
    return { ...style, foreground: parameter - 30 };
  }
  if (within(40)) {
    return { ...style, background: parameter - 40 };
  }
  if (within(90)) {
    return { ...style, foreground: parameter - 90 + 8 };
  }
  if (within(100)) {
    return { ...style, background: parameter - 100 + 8 };
  }
  return { ...style, ...attributes[parameter] };
}
