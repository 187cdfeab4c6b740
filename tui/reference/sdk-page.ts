import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { code, page, sectionLinks, table } from './markdown.ts';

/**
 * A function, class, interface or type of the SDK, as the compiler wrote it into a `.d.ts` file.
 */
interface Declaration {
  readonly file: string;
  readonly comment: string;
  /** The text up to the members, or all of it for a function or a type. */
  readonly head: string;
  readonly members: readonly { readonly comment: string; readonly text: string }[];
}

const folder = join(import.meta.dirname, '../client');
const comment = String.raw`(?:\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*)?`;
/** A declaration ends before the next line that is not indented and closes nothing. */
const declarationForm = new RegExp(
  String.raw`^${comment}(?:export )?(?:declare )?(?:abstract )?((function|class|interface|type) (\w+)[\s\S]*?)\n(?![\s}\])])`,
  'gm',
);
const memberForm = new RegExp(String.raw`^ {4}${comment}(\S[\s\S]*?);\n(?= {4}[^\s}\])]|})`, 'gm');
const hiddenMember = /^(#private|constructor|protected|static|private|readonly '~)/;
/** The page begins with these. Every declaration that they mention follows. */
const entries = [
  'connect',
  'Chasqui',
  'QueueClient',
  'TopicClient',
  'SubscriptionClient',
  'ChasquiError',
  'Reject',
];
/** Public types that no declaration mentions. */
const unmentioned = ['Interruption'];

/** The names of types, except a type parameter and the SDK's inner workings. */
const linked = /^(?!(Result|RestCall|RestCalls)$)[A-Z]/;

const oneLine = (text: string): string =>
  text
    .replace(/\/\*\*[\s\S]*?\*\//g, '')
    .replace(/\s+/g, ' ')
    .trim();

function proseOf(text = ''): string {
  return oneLine(text.replace(/^\s*\*/gm, ''))
    .replace(/@throws( \(rejects with\))?/g, 'Throws')
    .replace(/@param (\w+)/g, '`$1`:');
}

/**
 * Reads the declarations by name. A name has several if a function is overloaded, or if several
 * files declare it.
 */
function readDeclarations(): Map<string, Declaration[]> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  const found = new Map<string, Declaration[]>();
  for (const file of files.filter((one) => one.endsWith('.d.ts') && !/test|browser/.test(one))) {
    for (const [, about, text, kind, name] of readFileSync(join(folder, file), 'utf8').matchAll(
      declarationForm,
    )) {
      const bodyStart =
        kind === 'class' || kind === 'interface'
          ? text!.search(/ \{\n(?![\s\S]*^\}.)/m)
          : text!.length;
      const members = [...text!.slice(bodyStart).matchAll(memberForm)]
        .map(([, own, member]) => ({ comment: proseOf(own), text: oneLine(member!) }))
        .filter((member) => !hiddenMember.test(member.text));
      const head = oneLine(text!.slice(0, bodyStart));
      found.set(name!, [
        ...(found.get(name!) ?? []),
        { file, comment: proseOf(about), head, members },
      ]);
    }
  }
  return found;
}

const shorten = (text: string): string =>
  text.replace(
    /\breadonly (?=[\w[]+\??:)|(?<=\?: [^;]*) \| undefined(?=$|;)|\bapi\.|import\(".*?"\)\./g,
    '',
  );

export function sdkPage(): string {
  const all = readDeclarations();
  const shown = new Set([...entries, ...unmentioned]);
  const sections: string[] = [];
  for (const name of shown) {
    const { file, comment, head, members } = all.get(name)![0]!;
    const namesake = all.get(name)!.find((other) => other.file !== file);
    if (namesake) {
      throw new Error(
        `${file} and ${namesake.file} both declare ${name}. Rename the one that is not public.`,
      );
    }
    const words = [head, ...members.map(({ text }) => text)].join(' ').match(/\b[A-Za-z]\w+/g)!;
    const used = [...new Set(words)].filter(
      (word) => word !== name && all.has(word) && linked.test(word),
    );
    for (const word of used) {
      shown.add(word);
    }
    const rows = members.map((member) => [
      code(shorten(member.text)),
      member.comment.replaceAll('|', '\\|'),
    ]);
    const links = sectionLinks(used);
    sections.push(
      `## ${name}`,
      `\`${shorten(head)}\``,
      comment,
      rows.length > 0 ? table(['member', 'meaning'], rows) : '',
    );
    sections.push(links && `See ${links}.`);
  }
  return page(
    '# Look up a class or method of the SDK',
    'This page lists everything that the package `chasqui-client` offers. It is generated from the types of the package. [Programs](programs.md) and [Workers](workers.md) have examples. [Options](commands.md#options) lists the options of queues, topics and messages. If a type has no section here, it is a request or response body of the REST API, which a node documents at `/docs`.',
    `Start with ${sectionLinks(entries)}.`,
    `The other types, in alphabetical order: ${sectionLinks([...shown].slice(entries.length).sort())}.`,
    ...sections.filter(Boolean),
  );
}
