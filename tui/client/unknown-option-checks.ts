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
  /** Whether ignoring this option would do harm. The call is then refused. */
  readonly isHarmful?: (name: string, options: Options) => boolean;
}

export const callOptions = { signal: true, timeoutMs: true, requestId: true } as const;

/**
 * The warnings that were printed. Each is printed once, because a call may be made a million times.
 */
const warnings = new Set<string>();
const warningsMax = 1_000;

/**
 * Returns the options that a method knows, and warns about the others.
 * @throws ChasquiError `invalid_request` if ignoring an option would do harm.
 */
export function knownOptions<Options extends object>(
  options: Options | undefined,
  usage: MethodUsage<Options>,
): Options {
  if (options === undefined || options === null) {
    return {} as Options;
  }
  const kind = kindOf(options);
  if (kind !== undefined) {
    complain(
      usage,
      `${kind} in place of its options`,
      usage.instead?.(''),
      usage.isHarmful?.('', {} as Options),
    );
    return {} as Options;
  }
  let known = options;
  for (const name in options) {
    if (
      Object.hasOwn(usage.takes, name) ||
      options[name] === undefined ||
      !Object.hasOwn(options, name)
    ) {
      continue;
    }
    complain(
      usage,
      `the option ${JSON.stringify(name)}`,
      usage.instead?.(name),
      usage.isHarmful?.(name, options),
    );
    known = { ...known, [name]: undefined };
  }
  return known;
}

/**
 * Checks the options of a call that deletes or acts on everything. If it ignored one, it could do
 * more than the program asked for. `own` lists its options besides those of every call.
 * @throws ChasquiError `invalid_request` for an unknown option that has a value.
 */
export function refuseUnknownOptions<Options extends object>(
  options: Options | false | undefined,
  call: string,
  own?: Partial<MethodUsage<Options>['takes']>,
): void {
  // A program may write `isCareful && { ifEmpty: true }`.
  if (options === false) {
    return;
  }

  // `names.map(queues.remove, queues)` passes an index as the second argument.
  const mayBeIndex = typeof options === 'number' && /\(\w+, …/.test(call);
  const takes = { ...own, ...callOptions };
  knownOptions<object>(options, { call, takes, isHarmful: () => !mayBeIndex });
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

function complain<Options>(
  { call, takes }: MethodUsage<Options>,
  what: string,
  correctCall?: string,
  isHarmful = false,
): void {
  const method = `${call.slice(0, call.indexOf('('))}()`;
  const advice = `Write ${correctCall ?? call.replace('…', `{ ${Object.keys(takes).join(', ')} }`)}.`;
  if (isHarmful) {
    throw new ChasquiError('invalid_request', {
      detail: `${method} does not take ${what}. ${advice}`,
    });
  }
  warnOnce(`${method} ignores ${what}. ${advice}`);
}

export function warnOnce(text: string): void {
  if (warnings.has(text) || warnings.size >= warningsMax) {
    return;
  }
  warnings.add(text);
  console.warn(`chasqui: ${text}`);
}
