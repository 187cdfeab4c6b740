import { jobNameHeader } from '../../../proto/shared/text/job-name-header.ts';
import { invalidFieldError } from '../send/encode-json.ts';
import { type Handler, Reject } from './worker.ts';

/** One handler per job name. `Jobs` maps each name to the type of its payload. */
export type NamedHandlers<Jobs> = { readonly [Name in keyof Jobs]: Handler<Jobs[Name]> };

/** Returns one handler for the first argument of `work`. @throws ChasquiError `invalid_request` */
export function handlerOf(given: unknown): Handler {
  if (typeof given === 'function') {
    return given as Handler;
  }
  const isRecord = typeof given === 'object' && given !== null && !Array.isArray(given);
  const handlers = new Map<string | undefined, unknown>(isRecord ? Object.entries(given) : []);
  if (handlers.size === 0) {
    throw notAFunctionError(given, 'work(async (message) => …) or work({ resize, mail })');
  }
  for (const [name, handler] of handlers) {
    if (typeof handler !== 'function') {
      throw invalidFieldError(`/${name}`, 'is not a handler: write work(handlers, options)');
    }
  }
  const known = `This worker handles: ${[...handlers.keys()].join(', ')}.`;
  return (message, context) => {
    const { name } = message;
    const handler = handlers.get(name) as Handler | undefined;
    if (handler !== undefined) {
      return handler.call(given, message, context);
    }
    if (name !== undefined) {
      throw new Reject(`There is no handler for the job ${JSON.stringify(name)}. ${known}`);
    }
    throw new Reject(
      `The job has no name: send it with a name, or with the header ${jobNameHeader}. ${known}`,
    );
  };
}

/** The error for a handler that is none. `call` shows the right form. */
export function notAFunctionError(given: unknown, call: string): Error {
  const advice =
    typeof given === 'string' || given instanceof URL ? 'import the file, and write' : 'write';
  return invalidFieldError('/handler', `is not a function: ${advice} ${call}`);
}
