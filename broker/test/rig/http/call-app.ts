import type { buildApp } from '../../../listeners/http/app.ts';
import { openapiChecker } from './openapi-checker.ts';

export interface AppResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** The body, parsed if it is JSON; undefined if it is empty. */
  // biome-ignore lint/suspicious/noExplicitAny: tests look into it as they expect it
  readonly body: any;
  readonly text: string;
}

export interface CallOptions {
  /** A body to send as JSON. */
  readonly json?: unknown;
  /** A body to send unchanged. Its type is `application/json` unless `headers` set another. */
  readonly raw?: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
  /** Overrides the caller's token; `null` sends none. */
  readonly token?: string | null;
}

export type Call = (method: string, path: string, options?: CallOptions) => Promise<AppResponse>;

const parse = (contentType: string | undefined, text: string): unknown => {
  if (text === '') {
    return undefined;
  }
  return contentType?.endsWith('json') ? JSON.parse(text) : text;
};

/** All apps have the same document. Building and compiling it takes longer than most tests. */
let sharedCheck: ReturnType<typeof openapiChecker> | undefined;

/**
 * Returns a function that calls the app without a socket. It checks every response against the
 * OpenAPI document.
 */
export function callerOf(app: ReturnType<typeof buildApp>, token: string | null): Call {
  sharedCheck ??= openapiChecker(app.swagger());
  const check = sharedCheck;
  return async (method, path, { json, raw, headers, token: own = token } = {}) => {
    const payload = raw ?? (json === undefined ? undefined : JSON.stringify(json));
    const response = await app.inject({
      method: method as never,
      url: path,
      headers: {
        ...(own === null ? {} : { authorization: `Bearer ${own}` }),
        ...(payload === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(payload === undefined ? {} : { payload }),
    });
    const contentType = String(response.headers['content-type'] ?? '').split(';')[0] || undefined;
    const result = {
      status: response.statusCode,
      body: parse(contentType, response.body),
      text: response.body,
    };
    check({ method, path, contentType, ...result });
    return { ...result, headers: response.headers as Record<string, string> };
  };
}
