// A call refuses an option that it does not know. If it ignored one, it would do something else
// than the program has asked for, such as to deliver a delayed message at once.

import { ChasquiError } from './chasqui-error.ts';

/** The options that a method takes. */
export interface MethodUsage<Options> {
  /** The call with `…` in place of its options, such as `send(message, …)`. */
  readonly call: string;
  /** The compiler checks that no option is missing here. */
  readonly takes: Readonly<Record<keyof Options, true>>;
  /**
   * Returns the correct call for an option that belongs elsewhere. The name is empty if the options
   * are no object.
   */
  readonly instead?: (name: string) => string | undefined;
}

export const callOptions = { signal: true, timeoutMs: true, requestId: true } as const;

/** The options that belong in the last argument, and never in a request. */
const lastArgumentOptions = [...Object.keys(callOptions), 'ifNotExists'];

/** The error for the first option that a method does not take. An undefined value is no option. */
export function unknownOptionError<Options extends object>(
  options: Options | false | undefined,
  usage: MethodUsage<Options>,
): ChasquiError | undefined {
  // A program may write `isCareful && { ifEmpty: true }`.
  if (options === undefined || options === null || options === false) {
    return undefined;
  }

  const kind = kindOf(options);
  if (kind !== undefined) {
    return refusal(usage, `${kind} in place of its options`, usage.instead?.(''));
  }
  for (const name of Object.keys(options)) {
    if (!Object.hasOwn(usage.takes, name) && options[name as keyof Options] !== undefined) {
      return refusal(usage, `the option ${JSON.stringify(name)}`, usage.instead?.(name));
    }
  }
  return undefined;
}

/**
 * Returns the options of a call as an object.
 * @throws ChasquiError `invalid_request` for an option that the method does not take.
 */
export function knownOptions<Options extends object>(
  options: Options | false | undefined,
  usage: MethodUsage<Options>,
): Options {
  const error = unknownOptionError(options, usage);
  if (error !== undefined) {
    throw error;
  }
  return options || ({} as Options);
}

/**
 * Checks the options of a call to a node. `own` lists its options besides those of every call.
 * @throws ChasquiError `invalid_request`
 */
export function refuseUnknownOptions<Options extends object>(
  options: Options | false | undefined,
  call: string,
  own?: Partial<MethodUsage<Options>['takes']>,
): void {
  knownOptions<object>(options, { call, takes: { ...own, ...callOptions } });
}

/**
 * Checks a call that takes a request, such as a query or a patch, and then options. `call` names
 * the request before its `…`. Only the node knows all fields of a request, and refuses the others.
 * @throws ChasquiError `invalid_request`
 */
export function refuseMisplacedOptions(
  request: unknown,
  options: object | undefined,
  call: string,
): void {
  refuseOptionsInRequest(request, call);

  const [, requestName] = /(\w+), …/.exec(call)!;
  const instead = () =>
    `${withOptions(call, callOptions)}, with all other fields in \`${requestName}\``;
  knownOptions<object>(options, { call, takes: callOptions, instead });
}

/** Checks that a request has none of the options that follow it. @throws ChasquiError */
export function refuseOptionsInRequest(request: unknown, call: string): void {
  const name = lastArgumentOptions.find((one) => Object(request)[one] !== undefined);
  if (name !== undefined && (name !== 'ifNotExists' || /(create|put)\(/.test(call))) {
    const what = `the option ${JSON.stringify(name)} in this argument`;
    throw refusal({ call, takes: { [name]: true } }, what);
  }
}

/**
 * Checks that the first of some arguments is no object of options. A method without options may
 * serve as a listener, so only a plain object counts. `advice` names the right call.
 * @throws ChasquiError `invalid_request`
 */
export function refuseAnyOptions([given]: readonly unknown[], call: string, advice = call): void {
  if (Object(given).constructor?.name === 'Object') {
    knownOptions(given as object, { call, takes: {}, instead: () => advice });
  }
}

/** Describes a value that is no object of options. */
function kindOf(value: unknown): string | undefined {
  if (typeof value !== 'object') {
    return `a ${typeof value}`;
  }
  if (Array.isArray(value)) {
    return 'a list';
  }
  const tag = Object.prototype.toString.call(value);
  const [, name] = / (AbortSignal|URL|Error|Date|RegExp|Set|Map|Promise)\]$/.exec(tag) ?? [];
  return name && `the ${name}`;
}

const withOptions = (call: string, takes: object): string =>
  call.replace('…', `{ ${Object.keys(takes).join(', ')} }`);

function refusal(
  { call, takes }: { readonly call: string; readonly takes: object },
  what: string,
  correctCall = withOptions(call, takes),
): ChasquiError {
  const method = `${call.slice(0, call.indexOf('('))}()`;
  return new ChasquiError('invalid_request', {
    detail: `${method} does not take ${what}. Write ${correctCall}.`,
  });
}
