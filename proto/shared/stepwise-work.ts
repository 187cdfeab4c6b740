/**
 * Long work without I/O, as a generator. It yields after each short step, so that a node can let
 * other work run, and returns its result.
 */
export type Steps<Result> = Generator<void, Result, void>;

/** Runs all steps without yielding, and returns the result. */
export function runAllSteps<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) {
      return step.value;
    }
  }
}
