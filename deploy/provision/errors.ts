/** An error that ends the command before it has changed a server. */
export class PreflightError extends Error {
  readonly exitCode = 2;
}

/** An error after the work has begun. Running the command again continues its work. */
export class ProvisionError extends Error {
  readonly exitCode = 1;
}
