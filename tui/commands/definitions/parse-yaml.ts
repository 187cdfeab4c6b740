// Parses YAML, of which JSON is a subset, in a time that is in proportion to its size.

import {
  Composer,
  type CST,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type Node,
  Parser,
  type YAMLError,
} from 'yaml';
import { sizeText } from '../../text/number-text.ts';
import { invalidFileError } from './converter-base.ts';

const depthMax = 200;
/** The most text that aliases may stand for. Aliases inside of anchors multiply. */
const aliasedLengthMax = 64 * 1024 * 1024;
const tooDeep = `The values are nested more than ${depthMax} levels deep.`;
const slashComment = /^\s*\/[/*]/;
const commentHint = 'A comment begins with #.';
const starHint = 'A value that begins with * needs quotes.';

/** Makes the error for a mistake at an offset of the text. */
type ErrorAt = (offset: number, cause: string) => Error;

/**
 * Returns the value of a file, and a function that finds the line of a JSON pointer into it.
 * @throws CommandError `invalid_definitions`
 */
export function parseYaml(name: string, text: string) {
  const lineCounter = new LineCounter();
  const lineAt = (offset: number) => Math.max(1, lineCounter.linePos(offset).line);
  const errorAt: ErrorAt = (offset, cause) => invalidFileError(`${name}:${lineAt(offset)}`, cause);

  const composer = new Composer({ merge: true, uniqueKeys: false, logLevel: 'error' });
  const [first, second] = composer.compose(tokensOf(text, lineCounter, errorAt), true, text.length);
  const document = first!;
  const [error] = [...document.errors, ...document.warnings];
  if (error !== undefined) {
    const line = text.split('\n', lineAt(error.pos[0])).at(-1)!;
    throw errorAt(error.pos[0], syntaxCause(error, line));
  }
  if (second !== undefined) {
    throw errorAt(second.range[0], 'A second document begins here. Put all definitions into one.');
  }
  if (document.contents === null) {
    throw invalidFileError(name, 'The file is empty. `chasqui defs export` writes one.');
  }
  // YAML reads such a comment and the compact JSON after it as one text.
  if (isScalar(document.contents) && slashComment.test(text)) {
    throw errorAt(document.contents.range[0], commentHint);
  }

  new AliasExpander(errorAt).expand(document.contents, 0);
  try {
    const value: unknown = document.toJS();
    return { value, lineOf: (path: string) => lineAt(offsetOf(document, path)) };
  } catch (thrown) {
    throw invalidFileError(name, `${(thrown as Error).message}.`);
  }
}

/** Yields the parser's tokens. It stops at deep nesting, before that uses up the stack or memory. */
function* tokensOf(text: string, lines: LineCounter, errorAt: ErrorAt): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    // The stack also holds the document and a scalar.
    if (parser.stack.length > depthMax + 2) {
      throw errorAt(parser.offset - 1, tooDeep);
    }
  }
  yield* parser.end();
}

interface Anchor {
  readonly node: Node;
  /** The length of the node's text, with that of its aliases. Absent until the node has ended. */
  length?: number;
  /** The levels of nesting in the node. */
  height?: number;
}

/**
 * Replaces each alias with the node of its anchor, and refuses duplicate keys. The library would
 * compare each alias and each key with all earlier ones.
 */
class AliasExpander {
  readonly #anchors = new Map<string, Anchor>();
  readonly #errorAt: ErrorAt;
  #aliasedLength = 0;

  constructor(errorAt: ErrorAt) {
    this.#errorAt = errorAt;
  }

  /** Returns the item's replacement and its levels of nesting. `depth` counts those around it. */
  expand(item: unknown, depth: number): [item: unknown, height: number] {
    if (isPair(item)) {
      const [key, keyHeight] = this.expand(item.key, depth);
      const [value, valueHeight] = this.expand(item.value, depth);
      const isMerge = isScalar(key) && typeof key.value === 'symbol';
      if (isMerge && !(isSeq(value) ? value.items : [value]).every(isMap)) {
        throw this.#errorAt(key.range![0], '<< needs a mapping, or an alias of one.');
      }
      return [Object.assign(item, { key, value }), Math.max(keyHeight, valueHeight)];
    }
    if (isAlias(item)) {
      return this.#resolve(item.source, item.range![0], depth);
    }
    if (!isNode(item)) {
      return [item, 0];
    }
    if (!item.anchor) {
      return [item, this.#expandItems(item, depth)];
    }

    const anchor: Anchor = { node: item };
    const lengthBefore = this.#aliasedLength;
    this.#anchors.set(item.anchor, anchor);
    anchor.height = this.#expandItems(item, depth);
    anchor.length = item.range![1] - item.range![0] + this.#aliasedLength - lengthBefore;
    return [item, anchor.height];
  }

  #expandItems(node: Node, depth: number): number {
    if (!isCollection(node)) {
      return 0;
    }
    const items: unknown[] = node.items;
    let height = 0;
    for (const [index, item] of items.entries()) {
      const [expanded, itemHeight] = this.expand(item, depth + 1);
      items[index] = expanded;
      height = Math.max(height, itemHeight);
    }

    const keys = new Set<unknown>();
    for (const { key } of isMap(node) ? node.items : []) {
      if (isScalar(key) && keys.size === keys.add(key.value).size) {
        throw this.#errorAt(key.range![0], 'Map keys must be unique.');
      }
    }
    return height + 1;
  }

  #resolve(name: string, offset: number, depth: number): [Node, number] {
    const { node, length, height = 0 } = this.#anchors.get(name) ?? {};
    if (node === undefined) {
      throw this.#errorAt(offset, `Unresolved alias: no &${name} comes before it. ${starHint}`);
    }
    if (length === undefined) {
      throw this.#errorAt(offset, `*${name} is inside of its own anchor.`);
    }
    if (depth + height > depthMax) {
      throw this.#errorAt(offset, tooDeep);
    }
    this.#aliasedLength += length;
    if (this.#aliasedLength > aliasedLengthMax) {
      const size = sizeText(aliasedLengthMax);
      throw this.#errorAt(offset, `The aliases stand for more than ${size}. Split the file.`);
    }
    return [node, height];
  }
}

/** Explains a syntax error in `line`. The parser's own words would hide the usual causes. */
function syntaxCause({ code, message }: YAMLError, line: string): string {
  if (/^\s*```/.test(line)) {
    return 'Remove the ``` lines of Markdown.';
  }
  if (slashComment.test(line)) {
    return commentHint;
  }
  if (message.includes('flow-map-start') && line.includes('${')) {
    return 'Inside { } or [ ], a value with a variable needs quotes.';
  }
  if (code === 'MULTILINE_IMPLICIT_KEY') {
    return 'A colon and a space are missing, or the indentation is wrong.';
  }
  return `${message}.${code === 'BAD_ALIAS' ? ` ${starHint}` : ''}`;
}

/**
 * The offset in the text of the value at a JSON pointer, or of its nearest ancestor. A field begins
 * at its name.
 */
function offsetOf(document: Document, path: string): number {
  let node: unknown = document.contents;
  let offset = document.contents?.range?.[0] ?? 0;
  for (const step of path.split('/').slice(1)) {
    const pair = isMap(node)
      ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step)
      : undefined;
    node = isSeq(node) ? node.items[Number(step)] : pair?.value;
    const start = pair?.key ?? node;
    if (isNode(start)) {
      offset = start.range?.[0] ?? offset;
    }
  }
  return offset;
}
