import { limits } from '../../proto/limits.ts';
import { decodeUtf8, encodeUtf8 } from '../../proto/shared/bytes.ts';
import { runAllSteps } from '../../proto/shared/stepwise-work.ts';
import { childrenOf } from '../../proto/shared/text/json/json-children.ts';
import {
  jsonInPayload,
  jsonInString,
  payloadJson,
  unwrappedTokens,
} from '../../proto/shared/text/json/json-in-base64.ts';
import { openListByte } from '../../proto/shared/text/json/json-reader.ts';
import {
  findValues,
  isNestedDeeper,
  jsonTokensOf,
} from '../../proto/shared/text/json/json-scan.ts';

/**
 * The JSON of a payload that is base64, with the JSON in its base64 strings unwrapped too. Its
 * paths are those of a search. Undefined for any other payload.
 */
export function unwrapPayload(payload: Uint8Array): Uint8Array | undefined {
  const json = jsonInPayload(payload);
  const unwrapped = json && encodeUtf8([...unwrappedTokens(json)].join(''));
  return unwrapped === undefined || isNestedDeeper(unwrapped, limits.jsonDepthMax)
    ? undefined
    : unwrapped;
}

/**
 * The parts of a Celery message that tell one task from another. The rest are some thirty ids and
 * settings.
 */
export interface CeleryTask {
  /** The task's name, from `headers.task`. */
  readonly name: string;
  /**
   * The list of positional arguments in `body.0`, and the object of named ones in `body.1`, as JSON
   * text.
   */
  readonly args: string;
  readonly kwargs: string;
}

/** Reads the task from a payload. Undefined unless it is a Celery message with a JSON body. */
export function celeryTaskOf(payload: Uint8Array): CeleryTask | undefined {
  // A search for the field's name rules out most payloads, far sooner than a check of their syntax.
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  const json = bytes.includes('"task"') ? payloadJson(payload) : jsonInPayload(payload);
  if (json === undefined) {
    return undefined;
  }
  const valueAt = (...path: string[]) => {
    const [span] = findValues(json, path) ?? [];
    return span && json.subarray(span.start, span.end);
  };
  const task = valueAt('headers', 'task');
  const wrappedBody = task && valueAt('body');
  const body = wrappedBody && jsonInString(wrappedBody);
  if (task === undefined || body?.[0] !== openListByte) {
    return undefined;
  }
  const name: unknown = JSON.parse(decodeUtf8(task));
  const [args, kwargs] = runAllSteps(childrenOf(body, 2)).map(([, value]) =>
    [...jsonTokensOf(value)].join(''),
  );
  return typeof name === 'string' && args && kwargs ? { name, args, kwargs } : undefined;
}
