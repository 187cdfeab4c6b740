/**
 * A scenario file: one command per line, then the expected events under `trace:`. `#` begins a
 * comment line.
 */
export interface Scenario {
  readonly commands: readonly ScenarioCommand[];
  readonly trace: readonly string[];
}

interface ScenarioCommand {
  readonly line: number;
  readonly text: string;
}

/**
 * A command of scenarios, such as `cut NODE -> NODE`. Words in capitals are the arguments of `run`.
 */
export interface CommandRule {
  readonly pattern: string;
  run(...given: string[]): void | Promise<void>;
}

/** A simulation that scenarios can drive. */
export interface ScenarioWorld {
  readonly rules: readonly CommandRule[];
  /** The events so far. */
  readonly trace: readonly string[];
}

export class ScenarioError extends Error {}

export function parseScenario(source: string): Scenario {
  const lines = source.split('\n').map((text, index) => ({ line: index + 1, text: text.trim() }));
  const commandLines = lines.filter(({ text }) => text !== '' && !text.startsWith('#'));
  const border = commandLines.findIndex(({ text }) => text === 'trace:');
  if (border === -1) {
    throw new ScenarioError('there is no line `trace:`');
  }
  return {
    commands: commandLines.slice(0, border),
    trace: commandLines.slice(border + 1).map(({ text }) => text),
  };
}

/**
 * Runs a scenario. Rejects with a `ScenarioError` that names the failed line or shows the different
 * trace.
 */
export async function runScenario(
  { commands, trace }: Scenario,
  world: ScenarioWorld,
): Promise<void> {
  const rules = world.rules.map((rule) => ({ rule, expression: expressionOf(rule.pattern) }));
  for (const { line, text } of commands) {
    const found = rules
      .map(({ rule, expression }) => ({ rule, match: expression.exec(text) }))
      .find(isMatch);
    if (found === undefined) {
      throw new ScenarioError(`line ${line}: nobody understands '${text}'`);
    }
    try {
      await found.rule.run(...found.match!.slice(1));
    } catch (error) {
      throw new ScenarioError(
        `line ${line}: ${text}: ${(error as Error).message}\n${world.trace.join('\n')}`,
      );
    }
  }
  const seen = world.trace.join('\n');
  if (seen !== trace.join('\n')) {
    throw new ScenarioError(`the trace is another one:\n${seen}`);
  }
}

const isMatch = ({ match }: { readonly match: RegExpExecArray | null }): boolean => match !== null;

/** Compiles a pattern. `MANY` matches several words, and any other word in capitals matches one. */
function expressionOf(pattern: string): RegExp {
  const words = pattern.split(' ').map((word) => {
    if (word === 'MANY') {
      return '(.+)';
    }
    return word.replace(/[^\w]/g, '\\$&').replace(/^[A-Z]+/, '([^\\s,]+)');
  });
  return new RegExp(`^${words.join(' ')}$`);
}
