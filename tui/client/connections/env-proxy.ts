import { ChasquiError } from '../chasqui-error.ts';
import { isLoopback } from '../nodes/node-address.ts';

/**
 * The URL of the proxy that the environment names for a node, or undefined for a direct connection.
 * A node on this machine is always reached directly: a proxy would look for it on its own machine,
 * and could read the token.
 */
export function proxyFor(origin: string, env = process.env): string | undefined {
  if (!usesEnvProxy(env) || isLoopback({ origin })) {
    return undefined;
  }
  const url = new URL(origin);
  const exceptions = (env.no_proxy ?? env.NO_PROXY ?? '').toLowerCase().split(/[,\s]+/);
  if (exceptions.some((exception) => isExcepted(url, exception))) {
    return undefined;
  }
  const secure = url.protocol === 'https:' ? (env.https_proxy ?? env.HTTPS_PROXY) : undefined;
  const proxy = secure || (env.http_proxy ?? env.HTTP_PROXY) || undefined;
  // The error of `new URL` would carry the proxy's password.
  if (proxy !== undefined && !URL.canParse(proxy)) {
    const detail = 'The proxy in HTTP_PROXY or HTTPS_PROXY is not a valid URL.';
    throw new ChasquiError('invalid_request', { detail });
  }
  return proxy;
}

/**
 * Whether an entry of `NO_PROXY` covers a node: `*`, or its host or a parent domain, with an
 * optional port.
 */
function isExcepted({ protocol, hostname, port }: URL, exception: string): boolean {
  const [, host, onlyPort] = /^(?:\*?\.)?(.+?)(?::(\d+))?$/.exec(exception) ?? [];
  if (host === undefined) {
    return false;
  }
  if (onlyPort !== undefined && onlyPort !== (port || (protocol === 'https:' ? '443' : '80'))) {
    return false;
  }
  return host === '*' || `.${hostname}`.endsWith(`.${host}`);
}

/**
 * Whether Node was configured to let `fetch` obey `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. The
 * last word counts.
 */
function usesEnvProxy({ NODE_USE_ENV_PROXY, NODE_OPTIONS = '' }: NodeJS.ProcessEnv): boolean {
  const flag = [...NODE_OPTIONS.split(' '), ...process.execArgv].findLast((one) =>
    /^--(no-)?use-env-proxy$/.test(one),
  );
  return flag === undefined ? NODE_USE_ENV_PROXY === '1' : flag === '--use-env-proxy';
}
