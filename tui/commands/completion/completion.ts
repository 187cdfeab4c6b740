import { type AnyCommand, defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { choice, optionalChoice, resourceNameKinds, text } from '../option.ts';
import { plain } from '../print/output-view.ts';

const shells = ['bash', 'zsh', 'fish'] as const;
const zshUnderstandsBash =
  'autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n';

/**
 * Defines the shell `completion` command. `load` supplies all commands lazily, because this one is
 * among them. `nouns` has the description of each command group.
 */
export const completionCommand = (
  load: () => Promise<AnyCommand[]>,
  nouns: Readonly<Record<string, string>>,
): AnyCommand =>
  defineCommand({
    name: 'completion',
    summary: 'Print a script that completes commands in your shell',
    details:
      'The script asks the node of the current context for the names of queues and the like as you type them.',
    arguments: { shell: optionalChoice(shells, 'Your shell') },
    options: {
      names: choice(
        'what',
        resourceNameKinds,
        'Print the names of this kind instead, for the scripts; nothing if no node responds',
      ),
      prefix: text('text', 'Only names with this prefix'),
    },
    examples: [
      'source <(chasqui completion bash)',
      'source <(chasqui completion zsh)',
      'chasqui completion fish > ~/.config/fish/completions/chasqui.fish',
      'chasqui completion --names queue --prefix ord',
    ],
    client: true,
    view: () => plain((script: string) => script),
    async run({ args: { shell }, options: { names, prefix = '' }, context }) {
      if (names !== undefined) {
        const { fetchResourceNames } = await import('./resource-names.ts');
        return (await fetchResourceNames(names, prefix, context))
          .map((name) => `${name}\n`)
          .join('');
      }
      if (shell === undefined) {
        throw usageError(`Name your shell: ${shells.join(', ')}.`);
      }
      const commands = await load();
      if (shell === 'fish') {
        return (await import('./fish-completion.ts')).fishCompletion(commands, nouns);
      }
      const script = (await import('./bash-completion.ts')).bashCompletion(commands);
      return shell === 'zsh' ? zshUnderstandsBash + script : script;
    },
  });
