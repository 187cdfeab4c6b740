const names = ['CHASQUI_URL', 'CHASQUI_CONTEXT', 'CHASQUI_TOKEN'];

/**
 * The error for an empty variable, if a saved context would take its place. That context may be
 * another broker, or an admin's login. Variables are empty when the command that sets them fails.
 */
export function emptyVariableProblem(
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  const name = env.CHASQUI_URL ? undefined : names.find((one) => env[one] === '');
  return name && `${name} is empty. Give it a value, or remove it with: unset ${name}`;
}
