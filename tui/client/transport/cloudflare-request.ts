/**
 * Returns a function that tells whether the code still runs for the same incoming request. Only Cloudflare Workers
 * have such requests: their timers and fetches end with them, and no other request may touch their streams.
 */
export function markRequest(): () => boolean {
  if (globalThis.navigator?.userAgent !== 'Cloudflare-Workers') return () => true;
  let mark = new Response('');
  return () => {
    try {
      mark.clone();
      mark = new Response(''); // Clones of one stream would pile up.
      return true;
    } catch {
      return false;
    }
  };
}
