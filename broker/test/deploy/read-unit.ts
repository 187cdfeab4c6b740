/** The assignments of each section, in order. A key may repeat. */
export type Unit = ReadonlyMap<string, readonly Assignment[]>;

interface Assignment {
  readonly key: string;
  readonly value: string;
}

/**
 * Parses a systemd unit file. Refuses syntax that it might misread: continued lines, and keys
 * before a section.
 */
export function readUnit(text: string): Unit {
  const unit = new Map<string, Assignment[]>();
  let section: Assignment[] | undefined;
  for (const line of meaningfulLines(text)) {
    const name = /^\[(\w+)\]$/.exec(line)?.[1];
    const [, key, value] = /^(\w+)=(.*[^\\]|)$/.exec(line) ?? [];
    if (name !== undefined) {
      section = unit.get(name) ?? [];
      unit.set(name, section);
    } else if (section !== undefined && key !== undefined) {
      section.push({ key, value: value! });
    } else {
      throw new Error(`not understood in a unit: ${line}`);
    }
  }
  return unit;
}

/** All values of one key, as in the file. */
export function valuesOf(unit: Unit, section: string, key: string): string[] {
  return (unit.get(section) ?? []).filter((one) => one.key === key).map(({ value }) => value);
}

/** Parses an `EnvironmentFile=`. Quotes are refused, because systemd would remove them. */
export function readEnvironmentFile(text: string): Record<string, string> {
  return Object.fromEntries(
    meaningfulLines(text).map((line) => {
      const [, name, value] = /^([A-Z_]+)=([^'"\\]*)$/.exec(line) ?? [];
      if (name === undefined) {
        throw new Error(`not understood in an environment file: ${line}`);
      }
      return [name, value!];
    }),
  );
}

function meaningfulLines(text: string): string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !/^[#;]/.test(line));
}
