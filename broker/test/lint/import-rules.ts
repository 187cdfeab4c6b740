/**
 * The import rules for the directories (ending in `/`) and files in `at`. The first matching rule
 * set applies. Its files may import each other and the listed modules only. Tests and `test/`
 * directories may import anything.
 */
export interface Layer {
  readonly at: readonly string[];
  /**
   * Repository paths that may be imported. The prefix `type:` allows only type imports, `dynamic:`
   * only `import()`.
   */
  readonly ours: readonly string[];
  /**
   * The npm packages that may be imported. `type:` and `dynamic:` restrict the kind of import.
   * `(computed)` allows paths chosen at run time, such as plugins.
   */
  readonly packages: readonly string[];
  /** The Node.js built-in modules that may be imported: all, none, or a list. */
  readonly node: boolean | readonly string[];
}

const coreErrors = ['broker/core/broker-error.ts', 'broker/core/assert.ts'];
const storageContract = 'storage-adapters/storage-adapter.ts';
const sdkEntries = ['tui/client/client.ts', 'tui/client/internal.ts'];
const belowCommands = ['tui/operations/', 'tui/payloads/', 'tui/text/', ...sdkEntries, 'proto/'];
/**
 * The screen runs a command as a form, describes its error, and itself fails as a command
 * does.
 */
const belowScreen = [
  'tui/commands/command-form.ts',
  'tui/commands/command-form-registry.ts',
  'tui/commands/print/describe-error.ts',
  'tui/commands/command-error.ts',
  ...belowCommands,
];

export const layers: readonly Layer[] = [
  { at: ['proto/shared/text/text-file.ts'], ours: [], packages: ['@exodus/bytes'], node: false },
  { at: ['proto/shared/read-small-file.ts'], ours: [], packages: [], node: ['node:fs'] },
  { at: ['proto/'], ours: [], packages: ['typebox', 'protobufjs'], node: false },
  { at: ['broker/core/'], ours: ['proto/'], packages: [], node: false },
  {
    at: ['broker/runtime/'],
    ours: [
      'broker/core/',
      'proto/',
      'broker/metrics/',
      'type:broker/coordinator/',
      'broker/coordinator/controller-driver.ts',
      storageContract,
      'storage-adapters/retained-checksum.ts',
    ],
    packages: ['croner', 'type:pino'],
    node: true,
  },
  {
    at: ['broker/router/'],
    ours: [
      'broker/core/',
      'broker/runtime/',
      'proto/',
      'broker/coordinator/',
      'broker/metrics/',
      'broker/webhook-security/',
      `type:${storageContract}`,
    ],
    packages: ['typebox', 'type:pino'],
    node: true,
  },
  { at: ['broker/webhook-security/'], ours: [], packages: [], node: ['node:crypto', 'node:net'] },
  {
    at: ['broker/webhooks/'],
    ours: [
      'broker/webhook-security/',
      'broker/core/',
      'broker/runtime/',
      'broker/router/groups/in-broker-consumer.ts',
      'broker/router/partition-ports.ts',
      'type:broker/router/',
      'proto/',
    ],
    packages: ['type:pino'],
    node: true,
  },
  {
    at: ['broker/auth/'],
    ours: [
      'broker/core/',
      'proto/',
      'broker/router/lists/page-by-name.ts',
      'broker/runtime/time/',
      'type:broker/router/',
      'type:broker/runtime/',
    ],
    packages: ['fast-jwt', 'type:pino'],
    node: true,
  },
  {
    at: ['broker/coordinator/zookeeper/'],
    ours: ['broker/core/', 'broker/coordinator/coordinator.ts', 'proto/log/feature-level.ts'],
    packages: ['node-zookeeper-client', 'type:pino'],
    node: true,
  },
  {
    at: ['broker/coordinator/'],
    ours: ['broker/core/', 'proto/', 'broker/metrics/', `type:${storageContract}`],
    packages: ['type:pino'],
    node: true,
  },
  {
    at: ['broker/peers/'],
    ours: [
      'broker/core/',
      'proto/',
      'broker/runtime/membership/peer-network-types.ts',
      'broker/metrics/',
      'broker/runtime/time/clock.ts',
      'type:broker/runtime/',
      `type:${storageContract}`,
    ],
    packages: ['@grpc/grpc-js', 'protobufjs', 'type:pino'],
    node: true,
  },
  {
    at: ['broker/metrics/'],
    ours: ['proto/', 'type:broker/runtime/'],
    packages: ['@prometheus-io/client', '(computed)'],
    node: true,
  },
  {
    at: ['broker/plugins/'],
    ours: [
      'broker/plugin.ts',
      'broker/runtime/time/clock.ts',
      'broker/listeners/plugin-session.ts',
      'broker/auth/',
      'storage-adapters/',
      'type:broker/',
      'type:proto/',
      ...coreErrors,
    ],
    packages: ['(computed)', 'type:pino'],
    node: true,
  },
  {
    at: ['broker/listeners/listener.ts'],
    ours: ['type:broker/router/', 'type:broker/auth/', 'type:broker/metrics/', 'proto/'],
    packages: ['type:pino'],
    node: false,
  },
  {
    at: ['broker/listeners/slow-reader-detector.ts', 'broker/listeners/tcp-send-buffers.ts'],
    ours: ['broker/listeners/tcp-send-buffers.ts'],
    packages: [],
    node: true,
  },
  {
    at: [
      'broker/listeners/web-socket-ping-responder.ts',
      'broker/listeners/audited-fields.ts',
      'broker/listeners/zero-copy-payloads.ts',
      'broker/listeners/free-buffer.ts',
    ],
    ours: ['proto/limits.ts', 'proto/log/encode-entries.ts'],
    packages: [],
    node: false,
  },
  {
    at: ['broker/listeners/plugin-session.ts', 'broker/listeners/plugin-session-fields.ts'],
    ours: [
      'broker/listeners/audited-fields.ts',
      'broker/listeners/plugin-session-fields.ts',
      'type:broker/',
      'proto/',
      ...coreErrors,
    ],
    packages: [],
    node: false,
  },
  {
    at: ['broker/listeners/address-and-tls-setup.ts'],
    ours: ['broker/listeners/listener.ts', 'proto/'],
    packages: [],
    node: true,
  },
  {
    at: ['broker/listeners/mqtt/packets/'],
    ours: ['broker/listeners/free-buffer.ts', 'proto/'],
    packages: [],
    node: true,
  },
  {
    at: ['broker/listeners/mqtt/'],
    ours: [
      'broker/listeners/web-socket-ping-responder.ts',
      'broker/listeners/slow-reader-detector.ts',
      'broker/listeners/zero-copy-payloads.ts',
      'broker/listeners/mqtt/',
      'broker/listeners/listener.ts',
      'broker/listeners/address-and-tls-setup.ts',
      'broker/router/groups/in-broker-consumer.ts',
      'broker/router/input-checks.ts',
      'broker/auth/keyed-rate-limiter.ts',
      'broker/core/routing/',
      'broker/runtime/time/clock.ts',
      'type:broker/',
      'proto/',
      ...coreErrors,
    ],
    packages: ['ws'],
    node: true,
  },
  {
    at: ['broker/listeners/sqs/'],
    ours: [
      'broker/listeners/http/',
      'broker/listeners/audited-fields.ts',
      'broker/listeners/free-buffer.ts',
      'broker/listeners/address-and-tls-setup.ts',
      'broker/router/input-checks.ts',
      'type:broker/',
      'proto/',
      ...coreErrors,
    ],
    packages: ['type:fastify'],
    node: true,
  },
  {
    at: ['broker/listeners/http/'],
    ours: [
      'broker/listeners/audited-fields.ts',
      'broker/listeners/address-and-tls-setup.ts',
      'broker/listeners/listener.ts',
      'broker/listeners/web-socket-ping-responder.ts',
      'broker/listeners/slow-reader-detector.ts',
      'broker/listeners/zero-copy-payloads.ts',
      'broker/listeners/free-buffer.ts',
      'broker/router/groups/in-broker-consumer.ts',
      'broker/router/input-checks.ts',
      'type:broker/runtime/node-memory.ts',
      'type:broker/runtime/blocking-memory-budget.ts',
      'type:broker/router/',
      'type:broker/auth/',
      'type:broker/core/',
      'broker/metrics/',
      'proto/',
      ...coreErrors,
    ],
    packages: [
      'fastify',
      '@fastify/ajv-compiler',
      '@fastify/swagger',
      '(computed)',
      'type:pino',
      'typebox',
    ],
    node: true,
  },
  {
    at: ['broker/main.ts', 'broker/start/'],
    ours: ['broker/', 'storage-adapters/', 'migrations/', 'proto/'],
    packages: ['pino'],
    node: true,
  },
  {
    at: ['broker/plugin.ts'],
    ours: ['storage-adapters/', 'broker/core/broker-error.ts', 'type:broker/'],
    packages: [],
    node: false,
  },
  {
    at: ['broker/admin/'],
    ours: [
      'broker/core/',
      'broker/runtime/',
      'broker/coordinator/zookeeper/',
      'storage-adapters/',
      'proto/',
    ],
    packages: ['@peculiar/asn1-schema', '@peculiar/asn1-x509'],
    node: true,
  },
  {
    at: ['broker/bench/'],
    ours: [
      'tui/commands/serve/v8-and-malloc-settings.ts',
      'broker/',
      'storage-adapters/',
      'migrations/',
      'proto/',
      'tui/client/',
    ],
    packages: [
      '(computed)',
      'undici',
      'mqtt',
      'mqtt-packet',
      'fastify',
      'bullmq',
      'graphile-worker',
      'redis',
      'amqplib',
      '@aws-sdk/client-sqs',
    ],
    node: true,
  },
  {
    at: ['storage-adapters/conformance/'],
    ours: ['storage-adapters/', 'proto/'],
    packages: ['uvu', 'fast-check'],
    node: true,
  },
  {
    at: ['storage-adapters/'],
    ours: ['proto/', 'migrations/'],
    packages: ['knex', 'better-sqlite3', 'type:pg', 'dynamic:pg', 'type:mysql2', 'dynamic:mysql2'],
    node: true,
  },
  { at: ['migrations/'], ours: [], packages: ['type:knex'], node: false },
  { at: ['tui/client/'], ours: ['proto/'], packages: ['undici', 'type:typebox'], node: true },
  { at: ['tui/text/'], ours: [...sdkEntries, 'proto/'], packages: [], node: false },
  // Only types are imported: tui/payloads/decoder-libraries.ts loads each library on demand.
  {
    at: ['tui/payloads/'],
    ours: ['tui/text/', ...sdkEntries, 'proto/'],
    packages: ['(computed)', 'type:@msgpack/msgpack', 'type:cbor2', 'type:protobufjs'],
    node: true,
  },
  {
    at: ['tui/operations/'],
    ours: ['tui/text/', ...sdkEntries, 'proto/'],
    packages: [],
    node: true,
  },
  {
    at: ['tui/load-bundle.ts'],
    ours: ['tui/run-cli.ts'],
    packages: ['(computed)'],
    node: true,
  },
  {
    at: ['tui/main.ts'],
    ours: ['tui/commands/shell/nodejs-version.ts', 'dynamic:tui/'],
    packages: [],
    node: false,
  },
  {
    at: [
      'tui/commands/serve/',
      'tui/commands/storage/',
      'tui/commands/cert/',
      'tui/commands/cluster/',
    ],
    ours: [
      'tui/commands/',
      ...belowCommands,
      'dynamic:broker/main.ts',
      'type:broker/main.ts',
      'type:broker/start/cluster-settings-types.ts',
      'dynamic:broker/plugins/',
      'dynamic:broker/admin/',
      'type:broker/admin/',
    ],
    packages: [],
    node: true,
  },
  {
    at: ['tui/commands/definitions/'],
    ours: ['tui/commands/', ...belowCommands],
    packages: ['yaml'],
    node: true,
  },
  {
    at: ['tui/commands/', 'tui/run-cli.ts'],
    ours: [
      'tui/commands/',
      ...belowCommands,
      'type:tui/screen/broker-connection.ts',
      'dynamic:tui/screen/',
    ],
    packages: ['commander', 'string-width'],
    node: true,
  },
  {
    at: ['docs/tools/reference/'],
    ours: ['tui/commands/', 'tui/screen/', 'tui/text/', 'proto/', 'broker/metrics/metric-table.ts'],
    packages: [],
    node: true,
  },
  {
    at: ['tui/screen/terminal/'],
    ours: ['tui/screen/', ...belowScreen],
    packages: ['ink', 'react', 'string-width'],
    node: true,
  },
  // A feed is searched on the screen, by the node's rules.
  {
    at: ['tui/screen/messages/'],
    ours: ['tui/screen/', ...belowScreen, 'broker/core/search/'],
    packages: [],
    node: true,
  },
  // The screen stresses the culprit in a finding, and so needs the node's words for it.
  {
    at: ['tui/screen/diagnosis/'],
    ours: ['tui/screen/', ...belowScreen, 'broker/core/diagnosis/traits/trait-text.ts'],
    packages: [],
    node: true,
  },
  { at: ['tui/screen/'], ours: belowScreen, packages: [], node: true },
  {
    at: ['tui/testing/', 'docs/tools/pictures/', 'tui/compile-cache.ts'],
    ours: ['tui/commands/', 'tui/screen/', ...belowCommands],
    packages: [],
    node: true,
  },
  {
    at: ['deploy/provision/'],
    ours: [
      'broker/core/',
      'broker/admin/',
      'broker/runtime/store/',
      'storage-adapters/',
      'proto/',
      'tui/text/',
      'tui/commands/serve/parse-env-file.ts',
    ],
    packages: [],
    node: true,
  },
  {
    at: ['examples/nestjs/'],
    ours: [],
    packages: ['@nestjs/common', '@nestjs/core', 'chasqui-client'],
    node: true,
  },
  { at: ['examples/outbox/'], ours: [], packages: ['chasqui-client', 'pg', 'mysql2'], node: true },
  { at: ['examples/webhook-target/'], ours: [], packages: ['standardwebhooks'], node: true },
  { at: ['examples/'], ours: [], packages: ['chasqui', 'chasqui-client'], node: true },
];
