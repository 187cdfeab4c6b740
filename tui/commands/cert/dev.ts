import { hasErrorCode } from '../../operations/has-error-code.ts';
import { quoteWord } from '../../text/shell-quote.ts';
import { defineCommand } from '../command.ts';
import { usageError } from '../command-error.ts';
import { repeated, text } from '../option.ts';
import { details, text as textView } from '../print/output-view.ts';
import { hostOf } from '../serve/certificate-host-check.ts';
import { type FollowUpCommands, followUpCommands } from './follow-up-commands.ts';

interface NodeFiles {
  readonly name: string;
  readonly cert: string;
  readonly key: string;
  /** The `chasqui serve` flags that enable TLS with the generated certificate files. */
  readonly options: string;
}

interface Made {
  readonly ca: string;
  readonly nodes: readonly NodeFiles[];
  /** The CA for `--mqtt-client-ca`. Undefined if no device was named. */
  readonly deviceCa: string | undefined;
  readonly devices: readonly Omit<NodeFiles, 'options'>[];
  /**
   * The certificate and key files that were written because they were missing or no longer valid.
   */
  readonly made: readonly string[];
  readonly commands: FollowUpCommands;
}

const defaultDirectory = 'certs';
const split = (names: string) => (names === '' ? [] : names.split(',').map((name) => name.trim()));
const parseHost = (text: string) =>
  /^https?:\/\//.test(text) && URL.canParse(text) ? hostOf(text) : text;

export const dev = defineCommand({
  name: 'cert dev',
  summary: 'Create a CA and certificates for the nodes of a cluster, or for MQTT devices',
  details: [
    'Valid files are kept. To add a node or a host, run the command again with its name. To remove a host, first delete the certificate.',
    'The output has a command to try the certificates locally, and the options that turn on TLS for gRPC between nodes.',
    'A certificate lasts a year and is renewed in its last month. Each node needs ca.pem and its own two files. Keep the signing key ca.key.pem here.',
  ].join('\n'),
  arguments: {},
  options: {
    nodes: text('names', 'Comma-separated node names'),
    devices: text('users', 'Users that MQTT devices log in as by certificate, separated by commas'),
    out: text('dir', `Directory for the files; default ${defaultDirectory}`),
    host: repeated(
      'name',
      'A host name or address that clients connect to, or the URL of --advertise; nodes need none',
    ),
  },
  examples: [
    'chasqui cert dev --nodes n1,n2,n3',
    'chasqui cert dev --nodes n4 --out certs --host broker.example',
  ],
  client: false,
  view: () => textView(madeText),
  async run({
    options: { nodes = '', devices = '', out = defaultDirectory, host },
  }): Promise<Made> {
    if (nodes + devices === '') {
      throw usageError('Name the nodes: --nodes n1,n2,n3. Or name users: --devices lamp1.');
    }
    const hosts = host.map(parseHost);
    const now = Date.now();
    const { makeDevCertificates } = await import('../../../broker/admin/dev-certificates.ts');
    try {
      const made = makeDevCertificates({
        directory: out,
        nodes: split(nodes),
        devices: split(devices),
        hosts,
        now,
      });
      const files = [...made.nodes].map(([name, { cert, key }]): NodeFiles => {
        const words = [
          '--node',
          name,
          '--peer-ca',
          made.ca,
          '--peer-cert',
          cert,
          '--peer-key',
          key,
        ];
        return { name, cert, key, options: words.map(quoteWord).join(' ') };
      });
      return {
        ...made,
        nodes: files,
        devices: [...made.devices].map(([name, pair]) => ({ name, ...pair })),
        commands: followUpCommands({
          ...made,
          directory: out,
          nodes: files,
          devices: split(devices),
          hosts,
        }),
      };
    } catch (error) {
      throw hasErrorCode(error, 'invalid_name')
        ? usageError((error as { detail?: string }).detail ?? '')
        : error;
    }
  },
});

function madeText({ ca, nodes, deviceCa, devices, made, commands }: Made): string {
  return details([
    ['authority', ca],
    ...nodes.map(({ name, cert, key }) => [`node ${name}`, `${cert}, ${key}`] as const),
    ...devices.map(({ name, cert, key }) => [`device ${name}`, `${cert}, ${key}`] as const),
    ['device CA', deviceCa],
    ['new', made.length === 0 ? 'nothing: all files are valid' : `${made.length} files`],
    ...nodes.map(({ name, options }) => [`options ${name}`, options] as const),
    ['add a host', commands.addHost],
    ['start here', commands.start],
    ['connect', commands.connect],
  ]);
}
