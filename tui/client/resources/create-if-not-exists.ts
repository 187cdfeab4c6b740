import { isMissingName } from '../../../proto/http/paths.ts';
import { type Labels, mergeLabels, rateOptions } from '../../../proto/options.ts';
import { foreignNameText } from '../../../proto/shared/text/access-denied-text.ts';
import { ChasquiError } from '../chasqui-error.ts';
import {
  type DefinitionItem,
  type DefinitionKind,
  fieldsOf,
  unsetValue,
} from '../definitions/definition-schema.ts';
import { fieldsToTakeOver } from '../definitions/takeover-fields.ts';
import { isOutcomeUnknown } from '../send/send-retry-rules.ts';
import type { CallOptions } from '../transport/transport.ts';
import { callOptions, knownOptions } from '../unknown-option-checks.ts';

export interface CreateOptions extends CallOptions {
  /**
   * Succeed if the resource already exists with the same options. If an option differs, the error
   * names it. Omitted options, secrets and `paused` are not compared. If your previous token set up
   * the webhook, `deadTo` or schedule, your current token takes it over. Without permission to
   * create it, you get the existing resource if you may see it. Its options are then not compared.
   * Another user's queue or subscription is refused, unless it is shared or you have a grant for it.
   */
  readonly ifNotExists?: boolean;
}

/**
 * Returns the known options of a call that creates a resource. `call` shows it, with `…` among the
 * resource's fields.
 */
export function knownCreateOptions(
  options: CreateOptions,
  kind: DefinitionKind,
  call: string,
): CreateOptions {
  return knownOptions(options, {
    call: call.replace(', … })', ' }, …)'),
    takes: { ifNotExists: true, ...callOptions },
    instead: (name) => (Object.hasOwn(fieldsOf[kind], name) ? call.replace('…', name) : undefined),
  });
}

/**
 * Whether a new resource has the field `name` without a value. The node explains other mistakes.
 */
export const lacksName = (resource: { readonly name: string }): boolean =>
  'name' in Object(resource) && isMissingName(resource.name);

interface Creation<View> {
  readonly kind: DefinitionKind;
  readonly create: () => Promise<View>;
  readonly find: () => Promise<View>;
  readonly update?: (patch: object) => Promise<View>;
  readonly wanted: DefinitionItem;
  readonly optionsOf: (found: View) => DefinitionItem;
  /** Describes a difference in something other than the options. */
  readonly differenceTo?: (found: View) => string | undefined;
}

/**
 * Returns the node's refusal if it has this code. After a lost response, it is the cause of an
 * `outcome_unknown`.
 */
function refusalOf(error: unknown, code: string): ChasquiError | undefined {
  const refusal = isOutcomeUnknown(error) ? error.cause : error;
  return refusal instanceof ChasquiError && refusal.code === code ? refusal : undefined;
}

/** Returns a handler for a rejection, which ignores the error `code` and throws any other. */
export const ignoreErrorCode = (code: string) => (error: unknown) =>
  refusalOf(error, code) ? undefined : Promise.reject(error);

/**
 * Returns an existing resource for the caller to use as their own. Throws if it is another user's:
 * two programs that chose the same name would take each other's messages.
 */
function refuseForeign<View extends DefinitionItem>(kind: DefinitionKind, found: View): View {
  if (!found.foreign) {
    return found;
  }
  const detail = foreignNameText(String(found.name), String(found.owner));
  throw new ChasquiError(kind === 'queue' ? 'queue_exists' : 'subscription_exists', { detail });
}

/** Creates a resource, or returns the existing one if its options match. */
export async function createIfNotExists<View extends DefinitionItem>(
  creation: Creation<View>,
): Promise<View> {
  const { kind, create, find, update, wanted, optionsOf, differenceTo } = creation;
  try {
    return await create();
  } catch (error) {
    if (refusalOf(error, 'forbidden') !== undefined) {
      const seen = await find().catch((unseen) =>
        Promise.reject(unseen instanceof ChasquiError ? error : unseen),
      );
      return refuseForeign(kind, seen);
    }

    const refusal = refusalOf(error, `${kind}_exists`);
    if (refusal === undefined) {
      throw error;
    }
    const found = refuseForeign(kind, await find());
    const [inOptions] = Object.keys(wanted).flatMap((name) =>
      differenceOf(kind, name, optionsOf(found), wanted),
    );
    const detail = differenceTo?.(found) ?? inOptions;
    const { code, about, status, requestId } = refusal;
    if (detail) {
      throw new ChasquiError(code, { about, status, requestId, detail, cause: error });
    }
    // A program takes over only the options that it declares. It declares a schedule as a whole.
    const due = fieldsToTakeOver(found).filter((field) => kind === 'schedule' || wanted[field]);
    if (due.length === 0) {
      return found;
    }
    const patch = Object.fromEntries(
      due.map((field) => [field, wanted[field] ?? optionsOf(found)[field]]),
    );
    return (await update?.(patch).catch(ignoreErrorCode('forbidden'))) ?? found;
  }
}

/**
 * Describes how an option differs, if it does. A URL or a message is not shown, because it may
 * contain a secret.
 */
function differenceOf(
  kind: DefinitionKind,
  name: string,
  found: DefinitionItem,
  { [name]: given }: DefinitionItem,
): string | [] {
  const field = fieldsOf[kind][name];
  if (given === undefined || !field || field.secret || field.onlyAtCreation) {
    return [];
  }
  const isNoRate = given === '0' && rateOptions.some((one) => one === name);
  const values = [found[name] ?? unsetValue(field), isNoRate ? '' : given];
  if (name === 'labels') {
    values[1] = mergeLabels(found.labels as Labels, given as Labels);
  }
  const [from, to] = values.map((value) => JSON.stringify(value));
  if (from === to) {
    return [];
  }
  return `It already exists with ${['webhook', 'message'].includes(name) ? `another ${name}` : `${name} ${from}, not ${to}`}.`;
}
