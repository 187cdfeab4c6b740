/**
 * Calls a callback of the program. If it throws or rejects, the error is printed, and the client
 * goes on.
 */
export async function callSafely(name: string, call: () => unknown): Promise<void> {
  try {
    await call();
  } catch (error) {
    printCallbackError(name, error);
  }
}

export function printCallbackError(name: string, error: unknown): void {
  console.error(`chasqui: ${name} threw`, error);
}

/**
 * Prints the rejection of a callback that the client does not await. An unhandled one would end the
 * process.
 */
export function printRejection(name: string, returned: unknown): void {
  void callSafely(name, () => returned);
}
