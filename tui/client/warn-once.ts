const warnings = new Set<string>();
const warningsMax = 1_000;

/** Prints a warning only the first time, because a call may be made a million times. */
export function warnOnce(text: string): void {
  if (warnings.has(text) || warnings.size >= warningsMax) {
    return;
  }
  warnings.add(text);
  console.warn(`chasqui: ${text}`);
}
