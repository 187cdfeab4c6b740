import { optionName } from '../../text/format-option-values.ts';
import { type AnyCommand, nounAndVerb, optionsOf } from '../command.ts';
import type { ResourceNameKind } from '../option.ts';

/** Generates the bash script that completes nouns, verbs, options, choices and resource names. */
export function bashCompletion(commands: readonly AnyCommand[]): string {
  return `_chasqui() {
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]} place= words= names= word before= cluster=()
  for word in "\${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"; do
    case $before in --context|--url) cluster=($before "$word") ;; esac
    before=$word
    case $word in
      --) COMPREPLY=($(compgen -o default -- "$current")); return ;;
      -*) ;;
      *) case $place in ''${nounPattern(commands)}) place=\${place:+$place }$word ;; esac ;;
    esac
  done
  case "$place $previous" in
${[...namesByOption(commands), ...arms(valuesByOption(commands))].join('\n')}
  esac
  [ -n "$words$names" ] || case $place in
${arms(offersByTypedWords(commands)).join('\n')}
  esac
  COMPREPLY=()
  case $current in
    -*) ;;
    *) [ -z "$names" ] || COMPREPLY=($(chasqui completion --names "$names" --prefix "$current" "\${cluster[@]}" 2>/dev/null)) ;;
  esac
  [ \${#COMPREPLY[@]} -gt 0 ] || COMPREPLY=($(compgen -W "$words" -- "$current"))
  [ \${#COMPREPLY[@]} -gt 0 ] || COMPREPLY=($(compgen -o default -- "$current"))
}
complete -F _chasqui chasqui
`;
}

/** Builds a bash `case` pattern for the command words that take a subcommand, such as `queue`. */
function nounPattern(commands: readonly AnyCommand[]): string {
  const nouns = new Set(
    commands.map(nounAndVerb).flatMap(([noun, verb]) => (verb === undefined ? [] : [noun])),
  );
  return [...nouns].map((noun) => `|${noun}`).join('');
}

interface Offer {
  readonly words: readonly string[];
  /**
   * The kind of resource, such as queue, whose names shell completion looks up while the user
   * types.
   */
  readonly names?: ResourceNameKind | undefined;
}

const arms = (entries: Iterable<readonly [place: string, Offer]>): string[] =>
  [...entries].map(([typedWords, { words, names }]) => {
    return `    '${typedWords}') words='${words.join(' ')}'${names === undefined ? '' : ` names=${names}`} ;;`;
  });

/**
 * Maps the words typed so far to their completions: `''` to the nouns, `queue` to its verbs,
 * `queue send` to options and queue names.
 */
function offersByTypedWords(commands: readonly AnyCommand[]): Map<string, Offer> {
  const offers = new Map<string, Offer>();
  const add = (typedWords: string, ...words: string[]): void => {
    offers.set(typedWords, {
      words: [...new Set([...(offers.get(typedWords)?.words ?? []), ...words])],
    });
  };
  add('');
  for (const command of commands) {
    const [noun, verb] = nounAndVerb(command);
    add('', noun);
    if (verb !== undefined) {
      add(noun, verb);
    }
    const parameters = Object.values(command.arguments);
    const choices = parameters.flatMap((argument) => argument.choices ?? []);
    const options = Object.keys(optionsOf(command)).map((key) => `--${optionName(key)}`);
    const names = parameters.find((argument) => argument.names !== undefined)?.names;
    offers.set(command.name, { words: [...choices, ...options, '--help'], names });
  }
  add('', 'help', '--help', '--version');
  return offers;
}

/** Maps each option with fixed choices, such as `queue ls --sort`, to those choices. */
function valuesByOption(commands: readonly AnyCommand[]): [place: string, Offer][] {
  return commands.flatMap((command) =>
    Object.entries(optionsOf(command)).flatMap(([key, { choices: words }]): [string, Offer][] =>
      words === undefined ? [] : [[`${command.name} --${optionName(key)}`, { words }]],
    ),
  );
}

/**
 * Builds the bash completion's `case` arms for options such as `--context`, which take the same
 * kind of name in every command.
 */
function namesByOption(commands: readonly AnyCommand[]): string[] {
  const options = commands.flatMap((command) => Object.entries(optionsOf(command)));
  const naming = new Map(
    options.flatMap(([key, { names }]) => (names === undefined ? [] : [[key, names] as const])),
  );
  return [...naming].map(([key, names]) => `    *' --${optionName(key)}') names=${names} ;;`);
}
