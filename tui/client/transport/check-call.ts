import { ChasquiError } from '../chasqui-error.ts';
import { warnOnce } from '../known-options.ts';

/** The options with which a program tries to choose some messages. The digits come from a text or a list. */
const choice = /^(\d+|(message|job)?ids?|search|filter|key|state|scope|before|if_?empty)$/i;

/**
 * Warns about the options of a program that have reached a REST call, because its method does not know them.
 * @throws ChasquiError `invalid_request` if a call that cannot be repeated would act on more than the program meant.
 */
export function checkCall(call: { method: string; path: string; repeatable: unknown }, fields: object): void {
  for (const name in call) {
    if (Object.hasOwn(fields, name) || call[name as 'path'] === undefined) continue;
    const what = /^\d+$/.test(name) ? 'a text or a list in place of its options' : `the option ${JSON.stringify(name)}`;
    const advice = 'Write { signal, timeoutMs, requestId } as the last argument, and everything else before it.';
    if (call.repeatable === false && choice.test(name)) {
      const detail = `${call.method} ${call.path} does not take ${what}, and would act on everything. ${advice}`;
      throw new ChasquiError('invalid_request', { detail });
    }
    warnOnce(`${call.method} ${call.path} ignores ${what}. ${advice}`);
  }
}
