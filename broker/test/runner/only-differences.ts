/**
 * Successive lines of uvu's comparison that are the same on both sides. They begin with `··`, in a
 * text after a number.
 */
const equalLines = /(?:^ *(?:L\d+ )?··.*\n)+/gm;
/** The equal lines that stay before and after each difference. */
const contextLines = 4;

/** Cuts the long equal parts out of the comparisons that failed tests have printed. */
export function onlyDifferences(output: string): string {
  return output.replace(equalLines, (run) => {
    const lines = run.trimEnd().split('\n');
    const left = lines.length - 2 * contextLines;
    if (left < contextLines) {
      return run;
    }
    const kept = lines.toSpliced(contextLines, left, `    … ${left} equal lines`);
    return `${kept.join('\n')}\n`;
  });
}
