// The one grouping of failures. Errors that differ only in ids, numbers or addresses have one
// cause. Status codes, such as 421 and 550, stay apart.
import { limits } from '../../limits.ts';

const url = String.raw`\b[a-z]+://[^\s"'<>)]*[\w/#]`;
const mailAddress = String.raw`(?<![\w.+-])[\w.+-]+@[\w.-]*\w`;
const dottedName = String.raw`(?<![\w.-])[a-z][\w-]*(?:\.[\w-]+)+`;
const hostWord =
  'ENOTFOUND|EAI_AGAIN|ECONN[A-Z]{5,7}|host(?: ?name)?|HostException|lookup|resolve|connect to';
const topLevel = String.raw`\.(?:com|net|org|io|test|internal|local)`;
/**
 * A name with dots may also be a field or a class. A host has a port, a word that announces it, or
 * a usual ending.
 */
const host = [
  String.raw`${dottedName}:\d+`,
  `(?<=(?:${hostWord})[ :="']{1,3})${dottedName}`,
  String.raw`${dottedName}(?<=${topLevel})(?![\w-]|\.\w)`,
].join('|');
const id = String.raw`(?=[\w-]*[\d#])[\w#-]+`;
/** One id or several that are joined, as in a decimal number, a time or an IP address. */
const ids = String.raw`(?<![\w#-])${id}(?:[.,:]{1,2}${id})*`;

const statusVerb = '(?:answered|replied|responded|returned)(?: with)?|failed with';
const protocolWord = String.raw`\b(?:https?(?:/[\d.]+)?|smtp|ftp|status|(?:status_?)?code)`;
const statusWord = String.raw`(?:${protocolWord}|\b(?:error|response|${statusVerb}))`;
const unit = String.raw`(?:ms|s|seconds|bytes|rows|items|records|errors|warnings|of)\b`;
/**
 * A status code follows a word that announces it, or begins a clause: `HTTP 503`,
 * `failed: 550 no such user`.
 */
const codeWithoutUnit = String.raw`(?:${statusWord}[ :="(]{1,3}\d{3}\b|(?:^|: )[45]\d\d(?=[ -]))(?! ${unit})`;
/** `HTTP 500 errors` and `too many 503 error responses` count nothing. */
const status = String.raw`${codeWithoutUnit}|${protocolWord} \d{3}(?= errors)|\b[45]\d\d(?= error responses)`;

const statusOrVariable = new RegExp(`${status}|(${url}|${mailAddress}|${host}|${ids})`, 'gi');

const remoteWords = String.raw`\b(?:E(?:CONN[A-Z]+|NOTFOUND|AI_AGAIN|TIMEDOUT|HOSTUNREACH)|connection (?:refused|reset)|timed out|no answer in time|bad gateway)\b`;
const remote = new RegExp(
  String.raw`(?<![\w.])[45]\d\d\b(?! ${unit}|\.\d)|${remoteWords}|${url}`,
  'i',
);

/** Whether an error has a sign of another service: a status, a URL or a network failure. */
export const isRemoteError = (error: string): boolean => remote.test(error);

const throttling = /\b429\b|too.?many.?requests|rate.?(?:limit|exceeded)|throttl|slow.?down/i;

/** Whether an error says that a service got too many calls. A pattern keeps only a status 429. */
export const isThrottling = (error: string): boolean => throttling.test(errorPattern(error));

/** The characters of an error that are examined, and those of its pattern that decide the cause. */
const lengthMax = { examined: 1_000, pattern: 200, shown: 100 };

function lineOf(text: string, length: number): string {
  const [line = ''] = text
    .trimStart()
    .slice(0, length)
    .split(/[\r\n]/, 1);
  return line.trimEnd();
}

const traceback = 'Traceback (most recent call last):';
/**
 * The exception of a Python traceback is the first line without an indent. Its message may have
 * more lines.
 */
const exceptionLine = /^\S.*/m;
const wholeFrameLine = /(?<=^ +)File .*(?=[\r\n])/gm;

/** The last exception of the Python tracebacks in a text. */
export function exceptionIn(text: string): string | undefined {
  const [, ...chain] = text.split(traceback);
  return chain.flatMap((part) => exceptionLine.exec(part) ?? []).at(-1);
}

/**
 * Skips the frames of a Python traceback, up to the last exception that the limit of an error has
 * not cut off. If there is none, the last frame stands for it. Other errors stay as they are.
 */
export function withoutStackFrames(error: string): string {
  if (!error.trimStart().startsWith(traceback)) {
    return error;
  }
  const kept = error.slice(0, limits.reasonBytesMax);
  const frame = kept.split(traceback).at(-1)?.match(wholeFrameLine)?.at(-1);
  return exceptionIn(kept) ?? (frame ? `Traceback, cut off after ${frame}` : error);
}

/** The first line of a text, shortened for a sentence. */
export function firstLine(text: string): string {
  const line = lineOf(text, lengthMax.examined);
  return line.length > lengthMax.shown ? `${line.slice(0, lengthMax.shown).toWellFormed()}…` : line;
}

/** The line that describes an error, shortened for a sentence. */
export const errorLine = (error: string): string => firstLine(withoutStackFrames(error));

/**
 * The line that describes an error, with `#` for each id, number and address. It is equal for
 * errors of one cause.
 */
export function errorPattern(error: string): string {
  const line = lineOf(withoutStackFrames(error), lengthMax.examined);
  return line
    .replace(statusOrVariable, (all, variable) => (variable ? '#' : all))
    .slice(0, lengthMax.pattern);
}

/** The id of an error's cause: eight hexadecimal digits, the FNV-1a hash of its pattern. */
export function causeIdOf(error: string): string {
  const pattern = errorPattern(error);
  let hash = 0x811c9dc5;
  for (let at = 0; at < pattern.length; at++) {
    hash = Math.imul(hash ^ pattern.charCodeAt(at), 0x01000193);
  }
  return (hash >>> 0).toString(16).padStart(8, '0');
}

/**
 * One text for two errors of the same pattern. It has `#` where they differ:
 * `no route to 10.0.3.#`.
 */
export function mergeErrors(one: string, other: string): string {
  const others = other.matchAll(statusOrVariable);
  return one.replace(statusOrVariable, (part) => mergeParts(part, others.next().value?.[0] ?? ''));
}

function mergeParts(one: string, other: string): string {
  const pieces = one.split(/([.:/])/);
  const others = other.split(/([.:/])/);
  if (pieces.length !== others.length) {
    return '#';
  }
  return pieces.map((piece, at) => (piece === others[at] ? piece : '#')).join('');
}

export interface ErrorGroup<T> {
  readonly id: string;
  /** The errors of the items, merged into one line. */
  error: string;
  readonly items: T[];
}

/** Groups items by the cause of their errors. The commonest cause comes first. */
export function groupByCause<T>(items: Iterable<T>, errorOf: (item: T) => string): ErrorGroup<T>[] {
  const groups = new Map<string, ErrorGroup<T>>();
  for (const item of items) {
    const text = errorOf(item);
    const id = causeIdOf(text);
    const error = errorLine(text);
    const group = groups.getOrInsert(id, { id, error, items: [] });
    if (group.error !== error) {
      group.error = mergeErrors(group.error, error);
    }
    group.items.push(item);
  }
  return [...groups.values()].sort((a, b) => b.items.length - a.items.length);
}

/** The commonest cause among errors, merged into one text. */
export const commonestError = (errors: readonly string[]): string | undefined =>
  groupByCause(errors, (error) => error)[0]?.error;
