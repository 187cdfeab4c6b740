import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { code, page, sectionLink, sectionLinks } from './markdown.ts';

interface Member {
  readonly comment: string;
  readonly text: string;
}

/**
 * A function, class, interface or type of the SDK, as the compiler wrote it into a `.d.ts` file.
 */
interface Declaration {
  readonly file: string;
  readonly comment: string;
  /** The text up to the members, or all of it for a function or a type. */
  readonly head: string;
  readonly members: readonly Member[];
}

type Declarations = ReadonlyMap<string, readonly Declaration[]>;

/** The SDK's source, from the root of the repository. The compiler mirrors it in `dist`. */
const directory = 'tui/client';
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
const linked = /^(?!(Result|AttemptResult|RestCall|RestCalls)$)[A-Z]/;

/** The tag `@internal` marks a method that only the SDK and the commands are meant to call. */
const isPublic = ({ text, comment }: Member): boolean =>
  !hiddenMember.test(text) && !comment.includes('@internal');

const oneLine = (text: string): string =>
  text
    .replace(/\/\*\*[\s\S]*?\*\//g, '')
    .replace(/\s+/g, ' ')
    .trim();

function proseOf(text = ''): string {
  return oneLine(text.replace(/^\s*\*/gm, ''))
    .replace(/@throws( \(rejects with\))?( ChasquiError:?(?= .))?/g, 'Throws')
    .replace(/\bdocs\/([\w/-]+\.md#[\w-]+)/g, '[$1]($1)')
    .replace(/@param (\w+)/g, '`$1`:');
}

/**
 * Lists the SDK's `.d.ts` files. It goes by the source, because `dist` also keeps the output of
 * files that were renamed or deleted.
 */
function declarationFiles(): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/test|browser/.test(file))
    .map((file) => join('dist', directory, file.replace(/\.ts$/, '.d.ts')))
    .sort();
}

/**
 * Reads the declarations by name. A name has several if a function is overloaded, or if several
 * files declare it.
 */
function readDeclarations(): Declarations {
  const found = new Map<string, Declaration[]>();
  for (const file of declarationFiles()) {
    for (const [, about, text, kind, name] of readFileSync(file, 'utf8').matchAll(
      declarationForm,
    )) {
      const bodyStart =
        kind === 'class' || kind === 'interface'
          ? text!.search(/ \{\n(?![\s\S]*^\}.)/m)
          : text!.length;
      const members = [...text!.slice(bodyStart).matchAll(memberForm)]
        .map(([, own, member]) => ({ comment: proseOf(own), text: oneLine(member!) }))
        .filter(isPublic);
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
    /\breadonly (?=[\w[]+\??:)|(?<=\?: [^;]*) \| undefined(?=$|;)| extends RestCalls$|\bapi\.|import\(".*?"\)\./g,
    '',
  );

const nameOf = ({ text }: Member): string => /^(?:readonly |get )?([^(<?:]+)/.exec(text)![1]!;

/** Lists the members. An overload without a comment shares the item of the overload before it. */
function memberList(members: readonly Member[]): string {
  const items: { signatures: string[]; comment: string }[] = [];
  for (const [at, member] of members.entries()) {
    const signature = `\`${shorten(member.text)}\``;
    const isOverload = at > 0 && nameOf(members[at - 1]!) === nameOf(member);
    if (isOverload && member.comment === '') {
      items.at(-1)!.signatures.push(signature);
    } else {
      items.push({ signatures: [signature], comment: member.comment });
    }
  }
  return items
    .map(({ signatures, comment }) => `- ${[...signatures, comment].filter(Boolean).join('<br>')}`)
    .join('\n');
}

/** Names the members that a class inherits, so that a reader finds them where they are used. */
function inheritedNote({ head, members }: Declaration, all: Declarations): string {
  const parent = /^class \w+(?:<.*?>)? extends (\w+)/.exec(head)?.[1];
  if (parent === undefined || !hasSection(parent, all)) {
    return '';
  }
  const own = members.map(nameOf);
  const inherited = all.get(parent)![0]!.members.map(nameOf);
  const names = [...new Set(inherited)].filter((name) => !own.includes(name));
  return `Inherited from ${sectionLink(parent)}: ${names.map(code).join(', ')}.`;
}

const hasSection = (name: string, all: Declarations): boolean => all.has(name) && linked.test(name);

function declarationOf(name: string, all: Declarations): Declaration {
  const [first, ...others] = all.get(name)!;
  const namesake = others.find(({ file }) => file !== first!.file);
  if (namesake) {
    throw new Error(
      `${first!.file} and ${namesake.file} both declare ${name}. Rename the one that is not public.`,
    );
  }
  return first!;
}

export function sdkPage(): string {
  const all = readDeclarations();
  const shown = new Set([...entries, ...unmentioned]);
  const blocks: string[] = [];
  for (const name of shown) {
    const declaration = declarationOf(name, all);
    const { comment, head, members } = declaration;

    const words = [head, ...members.map(({ text }) => text)].join(' ').match(/\b[A-Za-z]\w+/g)!;
    const used = [...new Set(words)].filter((word) => word !== name && hasSection(word, all));
    for (const word of used) {
      shown.add(word);
    }

    // The opening of the page links to CallOptions, which nearly every section uses.
    const links = sectionLinks(used.filter((word) => word !== 'CallOptions'));
    blocks.push(
      `## ${name}`,
      `\`${shorten(head)}\``,
      comment,
      memberList(members),
      inheritedNote(declaration, all),
      links && `See ${links}.`,
    );
  }
  return page(
    '# Look up a class or method of the SDK',
    'This page lists the classes, methods and types of the package `chasqui-client`. It is generated from the code. [Programs](programs.md) and [Workers](workers.md) have examples. [Options](commands.md#options) lists the options of queues, topics and messages. If a type has no section here, it is a request or response body of the REST API, which a node documents at `/docs`.',
    `Start with ${sectionLinks(entries)}. Most methods take [CallOptions](#calloptions), such as a timeout. "Throws" names the [codes](codes.md#errors) of a ChasquiError.`,
    `The other types, in alphabetical order: ${sectionLinks([...shown].slice(entries.length).sort())}.`,
    ...blocks.filter(Boolean),
  );
}
