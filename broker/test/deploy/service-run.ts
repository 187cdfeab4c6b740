import { readEnvironmentFile, type Unit, valuesOf } from './read-unit.ts';

/** How systemd would run a service. */
export interface ServiceRun {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The directories that systemd creates before the start. */
  readonly state: readonly string[];
  /** The files that systemd copies into the credentials directory. */
  readonly credentials: readonly { readonly name: string; readonly source: string }[];
  /** The time between SIGTERM and SIGKILL. */
  readonly stopMs: number;
}

/** The directories that systemd's specifiers expand to. */
export interface SystemDirectories {
  /** The value of `%S`. */
  readonly state: string;
  /** The value of `%t/credentials/%n`. */
  readonly credentials: string;
}

export function runOfService(
  unit: Unit,
  directories: SystemDirectories,
  readFile: (path: string) => string,
): ServiceRun {
  const values = (key: string) =>
    valuesOf(unit, 'Service', key).map((value) => expanded(value, directories));
  const one = (key: string) => {
    const [value, ...more] = values(key);
    if (value === undefined || more.length > 0) {
      throw new Error(`${key}= is not there once`);
    }
    return value;
  };
  const files = values('EnvironmentFile').map((path) => readEnvironmentFile(readFile(path)));
  return {
    command: one('ExecStart').split(' '),
    env: Object.assign({}, ...values('Environment').flatMap(assignments), ...files),
    state: values('StateDirectory').map((name) => `${directories.state}/${name}`),
    credentials: values('LoadCredential').map((value) => {
      const [name, source] = value.split(':') as [string, string];
      return { name, source };
    }),
    stopMs: seconds(one('TimeoutStopSec')) * 1_000,
  };
}

/** Expands the known specifiers. Refuses any other syntax that systemd would interpret. */
function expanded(value: string, { state, credentials }: SystemDirectories): string {
  const known = value.replaceAll('%S', state).replaceAll('%t/credentials/%n', credentials);
  if (/[%$'"\\]| {2}/.test(known)) {
    throw new Error(`not understood in a unit: ${value}`);
  }
  return known;
}

function assignments(value: string): Record<string, string>[] {
  return value.split(' ').map((word) => readEnvironmentFile(word));
}

function seconds(span: string): number {
  const [, digits] = /^(\d+)s$/.exec(span) ?? [];
  if (digits === undefined) {
    throw new Error(`not understood as seconds: ${span}`);
  }
  return Number(digits);
}
