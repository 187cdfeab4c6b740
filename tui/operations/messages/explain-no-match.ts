import { decodeUtf8 } from '../../../proto/shared/bytes.ts';
import { payloadJson } from '../../../proto/shared/text/json/json-in-base64.ts';
import {
  guessJsonTerm,
  jsonField,
  jsonPathOf,
  type ParsedTerm,
  termsOf,
} from '../../../proto/shared/text/search/search-term.ts';
import { type PayloadJson, payloadBytes } from '../../client/internal.ts';
import { type PageRequest, paginate } from '../paginate.ts';

/** Fetches a page of the messages that were searched, with another search or with none. */
export type FetchSearchPage = (
  request: PageRequest & { readonly search?: string },
) => Promise<{ readonly messages: readonly PayloadJson[]; readonly cursor?: string | undefined }>;

const fieldsShownMax = 8;

/**
 * Gives advice after a search has found nothing: the `json.` term that was probably meant, or that
 * no message has the field. It searches again for each field that the terms name, so it can take as
 * long as several searches.
 */
export async function explainNoMatch(
  search: string,
  ask: FetchSearchPage,
): Promise<string | undefined> {
  const sample = await firstMessage(ask);
  if (sample === undefined) {
    return undefined;
  }
  for (const term of termsOf(search).filter(({ isInverse }) => !isInverse)) {
    const meant = jsonPathOf(term.field) ? term.text : guessJsonTerm(search.slice(term.at));
    const path = jsonPathOf(termsOf(meant ?? '')[0]?.field);
    if (path === undefined) {
      continue;
    }
    const hasField =
      (await firstMessage((page) => ask({ ...page, search: `${jsonField(path)}:*` }))) !==
      undefined;
    if (hasField && meant !== term.text) {
      return `For a field of the payload, write ${meant}`;
    }
    if (!hasField && isAboutPayload(term)) {
      return `No message has the field ${jsonField(path)}. ${fieldsText(sample)}`;
    }
  }
  const hasJsonTerm = termsOf(search).some(({ field }) => jsonPathOf(field)?.length);
  return hasJsonTerm && payloadJson(payloadBytes(sample)) === undefined
    ? 'The first payload is not JSON, and a json. term matches only JSON.'
    : undefined;
}

const isAboutPayload = ({ field }: ParsedTerm): boolean =>
  field === undefined || jsonPathOf(field) !== undefined;

async function firstMessage(ask: FetchSearchPage): Promise<PayloadJson | undefined> {
  for await (const message of paginate(1, 'messages', ask)) {
    return message;
  }
  return undefined;
}

function fieldsText(message: PayloadJson): string {
  const json = payloadJson(payloadBytes(message));
  if (json === undefined) {
    return 'The first payload is not JSON.';
  }
  const fields = pathsIn(JSON.parse(decodeUtf8(json)), []).map(jsonField);
  const more = fields.length > fieldsShownMax ? ' and more' : '';
  return `The first one has ${fields.slice(0, fieldsShownMax).join(', ')}${more}.`;
}

/** The paths to the values of a payload, up to four fields deep. A list is one value. */
function pathsIn(value: unknown, path: readonly string[]): (readonly string[])[] {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  const fields = isObject && path.length < 4 ? Object.entries(value) : [];
  return fields.length === 0
    ? [path]
    : fields.flatMap(([name, inner]) => pathsIn(inner, [...path, name]));
}
