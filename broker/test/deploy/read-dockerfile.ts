export interface Instruction {
  readonly name: string;
  /** Options such as `--from=build`, without the dashes. */
  readonly options: Readonly<Record<string, string>>;
  /** The arguments after the options, joined into one line. */
  readonly rest: string;
}

/** The stages of a Dockerfile; each begins with its `FROM`. */
export function readDockerfile(text: string): Instruction[][] {
  const stages: Instruction[][] = [];
  for (const line of wholeLines(text)) {
    const [, name, words, rest] = /^([A-Z]+)((?: --[a-z-]+=\S+)*) (.+)$/.exec(line) ?? [];
    if (name === undefined) {
      throw new Error(`not understood in a Dockerfile: ${line}`);
    }
    if (name === 'FROM') {
      stages.push([]);
    }
    const options = words!.split(' --').filter((word) => word !== '');
    stages.at(-1)!.push({
      name,
      rest: rest!,
      options: Object.fromEntries(options.map((word) => word.split('='))),
    });
  }
  return stages;
}

/**
 * Parses the exec form, which lets signals reach the program without a shell. Throws for the shell
 * form.
 */
export function execForm({ rest }: Instruction): string[] {
  const words: unknown = JSON.parse(rest.replace(/^CMD /, ''));
  if (Array.isArray(words) && words.every((word) => typeof word === 'string')) {
    return words;
  }
  throw new Error(`not in exec form: ${rest}`);
}

/** The variables that `ENV` sets. Quotes are refused. */
export function environmentOf(stage: readonly Instruction[]): Record<string, string> {
  const words = stage.filter(({ name }) => name === 'ENV').flatMap(({ rest }) => rest.split(/\s+/));
  return Object.fromEntries(
    words.map((word) => {
      const [, name, value] = /^([A-Z_]+)=([^'"\\]*)$/.exec(word) ?? [];
      if (name === undefined) {
        throw new Error(`not understood in ENV: ${word}`);
      }
      return [name, value!];
    }),
  );
}

function wholeLines(text: string): string[] {
  const lines = text.split('\n').filter((line) => !/^\s*(?:#|$)/.test(line));
  return lines
    .join('\n')
    .replace(/\s*\\\n\s*/g, ' ')
    .split('\n');
}
