import type { AnyCommand, CommandContext } from './command.ts';
import { fetchResourceNames } from './completion/resource-names.ts';
import { isSimilarName } from './similar-name.ts';

/**
 * Returns the detail for an error such as `queue_not_found`: the name that the user typed, and a
 * similar one that exists. Undefined with --json, for other errors, and if several arguments could
 * be meant.
 */
export async function notFoundHint(
  code: string,
  {
    command,
    args,
  }: { readonly command: AnyCommand; readonly args: Readonly<Record<string, unknown>> },
  context: CommandContext,
): Promise<string | undefined> {
  const [, word] = /^(queue|topic|subscription|schedule)_not_found$/.exec(code) ?? [];
  const [found, other] = Object.entries(command.arguments).filter(
    ([, { names }]) => names && word?.startsWith(names),
  );
  const typed = found && args[found[0]];
  if (typeof typed !== 'string' || other !== undefined || context.common.json) {
    return undefined;
  }
  const [name = ''] = typed.split('/');
  // A list is cut after 100 names, so the second one searches closer to the typed name.
  const lists = ['', name.slice(0, name.length / 2)].map((prefix) =>
    fetchResourceNames(found![1].names!, prefix, context),
  );
  const meant = (await Promise.all(lists))
    .flat()
    .find((each) => each !== name && isSimilarName(each, name));
  return `There is no ${word} ${name}.${meant === undefined ? '' : ` Did you mean ${meant}?`}`;
}
