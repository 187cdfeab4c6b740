// The reasons why a connection to a node fails, each with its fix.

/** A connection that has failed. */
interface Attempt {
  readonly url: URL;
  /** Whether a private CA was trusted. */
  readonly hasCa: boolean;
  readonly error: Error;
}

interface ConnectionProblem {
  /** Matches the message of the SDK's error. */
  readonly pattern: RegExp;
  /** The option, and the field of the welcome, that fixes the problem. */
  readonly field: 'url' | 'ca';
  /** Whether the address may be correct, and its node down. */
  readonly isOutage?: boolean;
  /** The step that a command adds to the SDK's message. */
  readonly advice?: string;
  /** The text of the welcome, which replaces the SDK's message. */
  sentence(attempt: Attempt): string;
}

const withScheme = (scheme: string, { hostname, port, protocol, pathname }: URL): string =>
  `${scheme}://${hostname}:${port || (protocol === 'https:' ? 443 : 80)}${pathname.replace(/\/$/, '')}`;

const problems: readonly ConnectionProblem[] = [
  {
    pattern: /\ban (?:unknown )?authority|certificate signature failure|issuer certificate/,
    field: 'ca',
    advice: 'Give the CA that signed the certificate with --ca FILE.',
    sentence: ({ url, hasCa }) =>
      hasCa
        ? `Another CA signed the certificate of ${url.host}: ask the broker's admin for the right CA file.`
        : `An unknown CA signed the certificate of ${url.host}: give its CA file, which the broker's admin has.`,
  },
  {
    pattern: /certificate's altnames/,
    field: 'url',
    advice: 'Use an address that the certificate names, or ask the admin to add this one.',
    sentence: ({ url, error }) =>
      `The certificate is not for ${url.hostname}: use an address that it names${namesText(error)}, or ask the admin to add this one.`,
  },
  {
    pattern: /certificate has expired/,
    field: 'url',
    advice: "Ask the admin to renew it, or correct this machine's clock.",
    sentence: ({ url }) =>
      `The certificate of ${url.host} or its CA has expired: ask the admin to renew it, or correct this machine's clock.`,
  },
  {
    pattern: /certificate is not yet valid/,
    field: 'url',
    advice: "Check this machine's clock.",
    sentence: ({ url }) =>
      `The certificate of ${url.host} is not valid yet: check this machine's clock.`,
  },
  {
    pattern: /does not use TLS|packet length too long/,
    field: 'url',
    sentence: ({ url }) =>
      `${url.host} does not use TLS: to send your password and messages unencrypted, write ${withScheme('http', url)}`,
  },
  {
    // A TLS server closes a plain connection without a response.
    pattern: /http:\/\/\S+ (?:other side closed|read ECONNRESET)|sent to HTTPS port/,
    field: 'url',
    advice: 'If the node uses TLS, write https://.',
    sentence: ({ url }) =>
      `${url.host} refuses plain HTTP: if it uses TLS, write ${withScheme('https', url)}`,
  },
  {
    pattern: /no such host|EAI_AGAIN/,
    field: 'url',
    sentence: ({ url }) =>
      `The host ${url.hostname} was not found: check its name and your network.`,
  },
  {
    pattern: /connection refused/,
    field: 'url',
    isOutage: true,
    sentence: ({ url }) =>
      `Nothing listens at ${url.host}: ${url.port ? 'check the port' : 'add the port, usually :7470'}, and make sure that the node runs.`,
  },
  {
    pattern: /timed out|timeout|does not answer|E(?:HOST|NET)UNREACH|no Chasqui node answered/i,
    field: 'url',
    isOutage: true,
    sentence: ({ url }) =>
      `No node responds at ${url.host}: check the address, and that no firewall blocks its port.`,
  },
  {
    pattern:
      /not a Chasqui node|HTTP\/1\.1 protocol|other side closed|before secure TLS|ECONNRESET/,
    field: 'url',
    sentence: ({ url }) =>
      `The server at ${url.host}${url.pathname.replace(/\/$/, '')} is not Chasqui's REST API: check the address and its port, usually 7470.`,
  },
];

/** The problem that the message of an SDK error describes. */
export const connectionProblemOf = (message: string): ConnectionProblem | undefined =>
  problems.find(({ pattern }) => pattern.test(message));

/** The first hosts of the certificate that Node has refused, in parentheses. */
function namesText(error: Error & { cert?: { subjectaltname?: string } }): string {
  if (error.cause instanceof Error) {
    return namesText(error.cause);
  }
  const names = error.cert?.subjectaltname?.match(/(?<=DNS:|IP Address:)[^,]+/g) ?? [];
  return names.length === 0 ? '' : ` (${names.slice(0, 4).join(', ')})`;
}
