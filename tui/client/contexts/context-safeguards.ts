/** Terminal colours that tell saved connections (contexts) apart in the terminal UI. */
export const contextColors = ['red', 'green', 'yellow', 'blue', 'magenta', 'cyan'] as const;
export type ContextColor = (typeof contextColors)[number];

/**
 * The safeguards of a saved connection in the terminal UI: its colour, and whether deleting needs a
 * typed name.
 */
export interface ContextMark {
  readonly color?: ContextColor;
  /** Whether the screen makes the user type a resource's name before it deletes or purges it. */
  readonly protected?: boolean;
}

export function isContextMark({ color, protected: isProtected }: Record<string, unknown>): boolean {
  const isColor = color === undefined || contextColors.some((each) => each === color);
  return isColor && (isProtected === undefined || typeof isProtected === 'boolean');
}

export function contextMarkOf({ color, protected: isProtected }: ContextMark = {}): ContextMark {
  return {
    ...(color === undefined ? {} : { color }),
    ...(isProtected === undefined ? {} : { protected: isProtected }),
  };
}
