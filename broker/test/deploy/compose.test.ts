import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { stopMs } from '../../../tui/commands/up/start-child-node.ts';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { parseZooKeeperUrl } from '../../coordinator/zookeeper/parse-zookeeper-url.ts';
import type { NodeSettings } from '../../main.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { environmentOf, execForm, readDockerfile } from './read-dockerfile.ts';
import { serveSettings } from './serve-settings.ts';

interface Service {
  readonly image: string;
  readonly build?: { readonly context: string; readonly dockerfile: string };
  readonly pull_policy?: string;
  readonly environment: Readonly<Record<string, string | number>>;
  readonly command?: unknown;
  readonly volumes: readonly string[];
  readonly ports?: readonly string[];
  readonly depends_on?: readonly string[];
  readonly healthcheck?: { readonly test: readonly string[] };
  readonly stop_grace_period?: string;
  readonly secrets?: readonly (string | { readonly source: string; readonly target: string })[];
}

interface Compose {
  readonly services: Readonly<Record<string, Service>>;
  readonly volumes: Readonly<Record<string, unknown>>;
  readonly secrets: Readonly<Record<string, { readonly file: string }>>;
}

const { services, volumes, secrets }: Compose = parse(readFileSync('deploy/compose.yaml', 'utf8'), {
  merge: true,
});
const named = (pattern: RegExp) => Object.entries(services).filter(([name]) => pattern.test(name));
const nodes = named(/^n\d$/);
const keepers = named(/^zk\d$/);
const image = readDockerfile(readFileSync('deploy/Dockerfile', 'utf8')).at(-1)!;

const environment = ({ environment }: Service): Record<string, string> => ({
  ...environmentOf(image),
  ...Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, String(value)])),
});

/** Maps each secret's path in the container to its source file. */
const secretFiles = ({ secrets: given = [] }: Service): Map<string, string> =>
  new Map(
    given.map((one) => {
      const { source, target } = typeof one === 'string' ? { source: one, target: one } : one;
      return [`/run/secrets/${target}`, join('deploy', secrets[source]!.file)];
    }),
  );

/** The settings that a service starts its node with. Its secrets are read from `directory`. */
async function settingsOf(service: Service, directory: string): Promise<NodeSettings> {
  const env = environment(service);
  const secret = secretFiles(service).get(env.CHASQUI_NODE_CLUSTER_SECRET_FILE!);
  assert.ok(secret, 'the secret is given to the service');
  const words = execForm(image.find(({ name }) => name === 'CMD')!);
  return serveSettings(words, {
    ...env,
    CHASQUI_NODE_CLUSTER_SECRET_FILE: join(directory, secret!),
  });
}

test('the nodes are three of one cluster, each with a name, a certificate and a volume of its own', () =>
  withTemporaryDirectory(async (directory) => {
    const made = makeDevCertificates({
      directory: join(directory, 'certs'),
      nodes: ['n1', 'n2', 'n3'],
      now: Date.now(),
    });
    writeFileSync(join(directory, 'cluster.secret'), 'hush\n');
    assert.equal(
      nodes.map(([name]) => name),
      [...made.nodes.keys()],
    );
    for (const [name, service] of nodes) {
      const { cluster, ...settings } = await settingsOf(service, directory);
      assert.equal(settings, {
        node: name,
        data: '/var/lib/chasqui',
        store: 'sqlite:/var/lib/chasqui/chasqui.db',
        partitions: undefined,
        listen: [`http://${name}:7470`],
        localAdmin: true,
        registration: 'closed',
        logLevel: 'info',
        insecure: true,
        standby: false,
        acceptWeakDurability: false,
      });
      const { tls, coordinator, ...shared } = cluster!;
      const own = { peerListen: `${name}:7471`, peerAdvertise: undefined };
      assert.equal(shared, { ...own, secret: 'hush', expectNodes: 3, copies: 3, minInSync: 2 });
      assert.equal(
        parseZooKeeperUrl(coordinator).servers,
        keepers.map(([host]) => ({ host, port: 2181 })),
      );
      const files = secretFiles(service);
      const { cert, key } = made.nodes.get(name)!;
      assert.equal(
        [tls!.ca, tls!.cert, tls!.key].map((path) => join(directory, files.get(path)!)),
        [made.ca, cert, key],
      );
      for (const file of files.values()) {
        assert.ok(existsSync(join(directory, file)), file);
      }
      assert.is(files.size, 4, 'a node is given no other secrets');
      assert.equal(service.volumes, [`${name}:${settings.data}`]);
    }
  }));

test('one node builds the image, and the others use it without a pull', () => {
  const context = join('deploy', services.n1!.build!.context);
  assert.ok(
    existsSync(join(context, services.n1!.build!.dockerfile)) &&
      existsSync(join(context, 'package.json')),
  );
  assert.equal(
    nodes.map(
      ([, { image, build, pull_policy }]) => `${image} ${build !== undefined} ${pull_policy}`,
    ),
    ['chasqui true build', 'chasqui false never', 'chasqui false never'],
  );
});

test('a node waits for its end, and publishes its port on this machine alone', () => {
  const published = nodes.flatMap(([, { ports }]) => ports!);
  for (const port of published) {
    assert.match(port, /^127\.0\.0\.1:\d+:7470$/);
  }
  assert.is(new Set(published).size, 3);
  for (const [, { depends_on, command, healthcheck, stop_grace_period }] of nodes) {
    assert.equal([command, healthcheck], [undefined, undefined], 'those of the image');
    assert.equal(
      depends_on,
      keepers.map(([name]) => name),
    );
    const [, digits] = /^(\d+)s$/.exec(stop_grace_period!)!;
    assert.ok(Number(digits) * 1_000 >= 2 * stopMs, stop_grace_period);
  }
});

test('ZooKeeper is an ensemble of three that keeps what it confirms, old snapshots apart', () => {
  assert.is(keepers.length, 3);
  const members = keepers.map(([name], index) => `server.${index + 1}=${name}:2888:3888;2181`);
  for (const [
    index,
    [name, { image: version, environment: env, volumes: own, healthcheck }],
  ] of keepers.entries()) {
    const [, minor, patch] = /^zookeeper:3\.(\d+)\.(\d+)$/.exec(version)!;
    assert.ok(Number(minor) > 9 || (Number(minor) === 9 && Number(patch) >= 4), version);
    assert.is(env.ZOO_MY_ID, index + 1);
    assert.is(env.ZOO_SERVERS, members.join(' '));
    assert.ok(Number(env.ZOO_AUTOPURGE_PURGEINTERVAL) > 0);
    assert.equal(own, [`${name}-data:/data`, `${name}-log:/datalog`]);
    assert.equal(healthcheck!.test, ['CMD', 'zkServer.sh', 'status']);
  }
});

test('it says nothing that compose would not understand', () => {
  const known = new Set([
    'image',
    'build',
    'environment',
    'volumes',
    'ports',
    'secrets',
    'depends_on',
    'healthcheck',
    'restart',
    'stop_grace_period',
    'ulimits',
    'read_only',
    'tmpfs',
    'cap_drop',
    'security_opt',
    'pull_policy',
  ]);
  for (const [name, service] of Object.entries(services)) {
    assert.equal(
      Object.keys(service).filter((key) => !known.has(key)),
      [],
      name,
    );
  }
});

test('every volume and secret that is declared is used once declared, and the other way round', () => {
  const used = Object.values(services).flatMap((service) =>
    service.volumes.map((volume) => volume.split(':')[0]!),
  );
  assert.equal(used.sort(), Object.keys(volumes).sort());
  const given = new Set(
    Object.values(services).flatMap((service) => [...secretFiles(service).values()]),
  );
  const declared = Object.values(secrets).map(({ file }) => join('deploy', file));
  assert.equal([...given].sort(), declared.sort());
  for (const path of declared) {
    assert.ok(['certs', '.'].includes(dirname(path)), basename(path));
  }
  assert.is(nodes.length + keepers.length, Object.keys(services).length);
});

test.run();
