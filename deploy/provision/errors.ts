/** An error that ends the command before it has changed a server. */
export class Refusal extends Error {
  readonly exitCode = 2;
}

/** An error on the way. Running the command again continues its work. */
export class Failure extends Error {
  readonly exitCode = 1;
}
