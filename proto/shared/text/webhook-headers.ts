import { limits } from '../../limits.ts';

/** The headers that the broker sets, or that change how a request is sent or read. */
const reserved =
  /^(?:host|user-agent|(?:proxy-)?connection|keep-alive|upgrade|expect|te|trailer|transfer-encoding|webhook-(?:id|timestamp|signature)|content-|chasqui-)(?:$|(?<=-))/;

/**
 * Says what is wrong with a webhook's headers. It gives a header's number, because a mistyped name
 * can be a secret.
 */
export function webhookHeadersProblem(
  headers: Readonly<Record<string, string>> = {},
): string | undefined {
  const names = Object.keys(headers).map((name) => name.toLowerCase());
  for (const [index, [name, value]] of Object.entries(headers).entries()) {
    const [own] = reserved.exec(names[index]!) ?? [];
    if (own) {
      return `cannot have ${own.replace(/-$/, '-*')}, which the broker controls. Leave it out`;
    }
    if (!/^[\w!#$%&'*+.^`|~-]{1,256}$/.test(name)) {
      return `needs a name such as X-Api-Key in header ${index + 1}`;
    }
    if (!/^ *[!-~][ -~]*$/.test(value)) {
      return `needs one line of printable ASCII as the value of header ${index + 1}`;
    }
    if (names.indexOf(names[index]!) < index) {
      return `repeats a name in header ${index + 1}`;
    }
  }
  const { headersMax, webhookHeaderBytesMax: bytesMax } = limits;
  const fits =
    names.length <= headersMax && Object.entries(headers).flat().join('').length <= bytesMax;
  return fits ? undefined : `is limited to ${headersMax} headers and ${bytesMax} bytes`;
}
