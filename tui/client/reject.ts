/** Throw this from a `work` handler to make the message a dead letter at once, with this reason. */
export class Reject extends Error {
  constructor(reason: string, options: { cause?: unknown } = {}) {
    super(reason, options);
    this.name = 'Reject';
  }
}
