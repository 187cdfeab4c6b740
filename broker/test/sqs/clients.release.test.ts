// Runs the samples of docs/sqs.md. On Debian 12, the AWS CLI and boto3 speak the Query protocol.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { spawnChasqui } from '../../../tui/commands/test/spawn-chasqui.ts';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { celeryPython } from '../install-system-packages.ts';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { nginx, withReverseProxy } from '../rig/network/with-reverse-proxy.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import {
  createKey,
  endpointOf,
  type Key,
  region,
  type SqsNode,
  sqsClient,
  withSqsNode,
} from './sqs-node.ts';

const forPython = ['python3-boto3', 'python3-celery', 'python3-pycurl', 'celery=5.6'];
const forPhp = [
  'php-cli',
  'php-xml',
  'php-symfony-amazon-sqs-messenger',
  'php-symfony-event-dispatcher',
];
const test = testUnless(missingPackage(...forPython, ...forPhp, 'awscli', 'nginx'));
const page = 'docs/sqs.md';
const python = '/usr/bin/python3';
const celeryWorker = [
  '-m',
  'celery',
  '-A',
  'tasks',
  'worker',
  '--pool',
  'solo',
  '--loglevel',
  'info',
];
const trusting = (ca: string) => ({
  requestHandler: { httpsAgent: new Agent({ ca: readFileSync(ca) }) },
});

/** Points a sample at the test's node. */
const here = ({ endpoint }: SqsNode, text: string) =>
  text.replaceAll('127.0.0.1:9324', new URL(endpoint).host);

const textAfter = (heading: string) => readFileSync(page, 'utf8').split(`## ${heading}\n`)[1]!;
const blockAfter = (heading: string) => textAfter(heading).split(/```\w*\n/)[1]!;

function sampleOf(node: SqsNode, heading: string): string {
  const sample = blockAfter(heading);
  assert.match(sample, '127.0.0.1:9324', 'a sample without an endpoint would call AWS');
  return here(node, sample);
}

/** The whole environment of a client. It has none of the machine's settings for AWS or proxies. */
const environmentOf = ({ key, node }: { key: Key; node: { data: string } }) => ({
  PATH: `${join(node.data, 'bin')}:${dirname(process.execPath)}:/usr/bin:/bin`,
  HOME: node.data,
  LANG: 'C.UTF-8',
  PYTHONPATH: node.data,
  AWS_ACCESS_KEY_ID: key.accessKeyId,
  AWS_SECRET_ACCESS_KEY: key.secretAccessKey,
  AWS_DEFAULT_REGION: region,
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_PAGER: '',
});

const runPython = async (node: SqsNode, program: string) =>
  (await promisify(execFile)(python, ['-c', program], { env: environmentOf(node) })).stdout;

/** Runs a program until its output matches every text. */
async function runUntil(
  env: NodeJS.ProcessEnv,
  [program, ...args]: string[],
  texts: readonly string[],
  then: () => Promise<unknown>,
) {
  const child = spawn(program!, args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  const exit = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => (output += chunk));
  }
  try {
    await waitUntil('the work is done', () => texts.every((text) => output.includes(text)), {
      ...slowly,
      seen: () => output,
    });
    await then();
  } finally {
    child.kill('SIGKILL');
    await exit;
  }
}

const acked = (node: SqsNode, queue: string, count: number) => () =>
  waitUntil('all messages are deleted', async () => (await node.counts(queue)).acked === count);

test('every sample names the endpoint, also those that no test runs', () => {
  const samples = readFileSync(page, 'utf8')
    .split('\n## ')
    .find((part) => part.startsWith('Clients'))!
    .split('\n### ');
  assert.is(samples.length, 7);
  for (const sample of samples.slice(1)) {
    assert.match(sample, /(endpoint.*|sqs:\/\/.*)127\.0\.0\.1:9324/);
  }
  for (const { command } of commandsOf(page)) {
    assert.not.match(command, /\baws (?!--endpoint-url http:\/\/127\.0\.0\.1:9324 )/);
  }
});

test('the commands of the page work, with the AWS CLI', () =>
  withSqsNode({}, (node) => {
    const { address, token, data } = node.node;
    installProgram(join(data, 'bin'), process.cwd());
    const env = { ...environmentOf(node), CHASQUI_URL: address, CHASQUI_TOKEN: token };
    return withShell({ directory: data, env, terminal: true }, (shell) =>
      runCommands(shell, commandsOf(page), (text) => here(node, text), slowly),
    );
  }));

test('boto3 runs its sample, and reads batches, attributes and errors', () =>
  withSqsNode({}, async (node) => {
    const more = `
attributes = {"año": {"DataType": "Binary.x", "BinaryValue": b"\\x00\\xff"}}
sent = queue.send_messages(Entries=[
    {"Id": "a", "MessageBody": "<ñ>\\r\\n&", "MessageAttributes": attributes}, {"Id": "b", "MessageBody": "\\x00"}])
print(sent["Successful"][0]["Id"], sent["Failed"][0]["Code"])
[got] = queue.receive_messages(MessageAttributeNames=["All"], AttributeNames=["All"])
print(got.body == "<ñ>\\r\\n&", got.message_attributes == attributes, got.attributes["ApproximateReceiveCount"])
client = sqs.meta.client
client.tag_queue(QueueUrl=queue.url, Tags={"team": "a&b"})
print(client.list_queue_tags(QueueUrl=queue.url)["Tags"])
try:
    client.get_queue_url(QueueName="missing")
except client.exceptions.QueueDoesNotExist:
    print("missing")`;
    const output = await runPython(node, sampleOf(node, 'boto3') + more);
    assert.is(
      output,
      "invoice 7\na InvalidMessageContents\nTrue True 1\n{'team': 'a&b'}\nmissing\n",
    );
  }));

test('a Celery worker runs tasks, and deletes their messages', () =>
  withSqsNode({}, async (node) => {
    writeFileSync(join(node.node.data, 'tasks.py'), sampleOf(node, 'Celery'));
    await runPython(node, 'from tasks import add\nfor a in range(3): add.delay(a, 40)');
    await runUntil(
      environmentOf(node),
      [python, ...celeryWorker],
      ['s: 40', 's: 41', 's: 42'],
      acked(node, 'celery', 3),
    );
  }));

test('sqs-consumer handles and deletes messages that REST sent', () =>
  withSqsNode({}, async (node) => {
    await node.rest('POST', '/queues', { name: 'emails' });
    await node.rest('POST', '/queues/emails/messages', {
      messages: [{ payload: { to: 1 } }, { payload: { to: 2 } }],
    });
    const program = [
      process.execPath,
      '--input-type=module',
      '--eval',
      sampleOf(node, 'sqs-consumer'),
    ];
    await runUntil(
      environmentOf(node),
      program,
      ['{"to":1}', '{"to":2}'],
      acked(node, 'emails', 2),
    );
  }));

test('Symfony Messenger creates its queue, and its worker handles and deletes messages', () =>
  withSqsNode({}, async (node) => {
    const { accessKeyId, secretAccessKey } = node.key;
    const dsn = sampleOf(node, 'Symfony Messenger').trim().replace(/^\w+=/, '');
    const program = String.raw`
      namespace Symfony\Component\Messenger;
      require 'Symfony/Component/Messenger/Bridge/AmazonSqs/autoload.php';
      require 'Symfony/Component/EventDispatcher/autoload.php';
      $factory = new Bridge\AmazonSqs\Transport\AmazonSqsTransportFactory();
      $transport = $factory->createTransport($argv[1], [], new Transport\Serialization\PhpSerializer());
      foreach ([1, 2] as $order) $transport->send(new Envelope((object) ['order' => $order]));
      $handlers = new Handler\HandlersLocator(['stdClass' => [fn ($message) => print "order $message->order\n"]]);
      $bus = new MessageBus([new Middleware\HandleMessageMiddleware($handlers)]);
      (new Worker(['sqs' => $transport], $bus, new \Symfony\Component\EventDispatcher\EventDispatcher()))->run();`;
    const php = [
      'php',
      '-r',
      program,
      dsn.replace('=KEY', `=${accessKeyId}`).replace('=SECRET', `=${secretAccessKey}`),
    ];
    await runUntil(environmentOf(node), php, ['order 1', 'order 2'], acked(node, 'messages', 2));
  }));

/** Starts `chasqui serve` on a data directory, as a process of its own. */
async function serve(data: string, args: readonly string[]) {
  const process = spawnChasqui([
    'serve',
    `--data=${data}`,
    '--config=none',
    '--partitions=2',
    '--registration=open',
    ...args,
  ]);
  const readAddresses = () =>
    JSON.parse(readFileSync(join(data, 'node.json'), 'utf8')).addresses as string[];
  const stop = async () => {
    const closed = once(process.child, 'close');
    if (process.child.kill('SIGTERM')) {
      await closed;
    }
  };
  const addresses = await waitUntil(
    'the node serves',
    () => process.out() !== '' && readAddresses(),
    slowly,
  );
  return { addresses, log: () => process.out() + process.err(), [Symbol.asyncDispose]: stop };
}

test("over TLS by the page's commands, queue URLs begin with https, and a Celery worker gets its task", () =>
  withTemporaryDirectory(async (directory) => {
    const [certArgs, serveArgs] = textAfter('TLS with your own CA')
      .match(/(?<=^ {4}chasqui ).*/gm)!
      .map((line) =>
        line.replace(
          /[\d.]+:\d+|broker\.example/g,
          (host) => `127.0.0.1${host.includes(':') ? ':0' : ''}`,
        ),
      )
      .map((line) =>
        line.split(' ').map((word) => word.replace(/^certs/, join(directory, 'certs'))),
      );
    assert.is(await spawnChasqui(certArgs!).ended, 0);
    await using node = await serve(join(directory, 'data'), serveArgs!.slice(1));
    const key = await createKey(node.addresses[0]!, await registerUser(node.addresses[0]!));
    const endpoint = endpointOf(node.addresses);
    const ca = join(directory, 'certs/ca.pem');
    const { QueueUrl } = await sqsClient(endpoint, key, trusting(ca)).createQueue({
      QueueName: 'jobs',
    });
    assert.match(QueueUrl!, /^https:\/\/127\.0\.0\.1:\d+\/0{12}\/jobs$/);

    const sample = blockAfter('Celery over TLS');
    assert.match(sample, '@broker.example:9324', 'a sample without an endpoint would call AWS');
    writeFileSync(
      join(directory, 'tasks.py'),
      sample.replace('broker.example:9324', new URL(endpoint).host),
    );
    const env = { ...environmentOf({ key, node: { data: directory } }), AWS_CA_BUNDLE: ca };
    await promisify(execFile)(celeryPython, ['-c', 'from tasks import add\nadd.delay(2, 40)'], {
      env,
    });
    await runUntil(env, [celeryPython, ...celeryWorker], ['s: 42'], async () => {});
  }));

test('behind nginx with TLS, the samples of both pages keep the signature, the scheme and the largest message', () =>
  withSqsNode({ trustedProxies: ['127.0.0.1'] }, async (node) => {
    const directory = join(node.node.data, 'certs');
    const { ca } = makeDevCertificates({
      directory,
      nodes: ['n1'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    const own = sampleOf(node, 'Behind a proxy')
      .replace(/^server \{|\}\n$/g, '')
      .replaceAll('/etc/chasqui/certs', directory);
    const general = /```nginx\n(.*?)```/s.exec(readFileSync('docs/production.md', 'utf8'))![1]!;
    const mixed =
      own.split('location')[0] + general.replace('127.0.0.1:7470', new URL(node.endpoint).host);
    for (const server of [own, mixed]) {
      const host = `127.0.0.1:${(await freePorts(1))[0]}`;
      await withReverseProxy(nginx(server.replace('listen 8443', `listen ${host}`)), async () => {
        const sqs = sqsClient(`https://${host}`, node.key, trusting(ca));
        const { QueueUrl } = await sqs.createQueue({ QueueName: 'jobs' });
        assert.is(QueueUrl, `https://${host}/000000000000/jobs`);
        await sqs.sendMessage({ QueueUrl, MessageBody: '"'.repeat(1024 * 1024) });
        assert.is((await sqs.receiveMessage({ QueueUrl })).Messages![0]!.Body!.length, 1024 * 1024);
        sqs.destroy();
      });
    }
  }));

test('a key and a hidden message outlast a restart, and the log has the changes and the warning', () =>
  withTemporaryDirectory(async (data) => {
    const listen = ['--listen=sqs://127.0.0.1:0', '--listen=http://127.0.0.1:0'];
    const at = { QueueUrl: 'jobs' };
    await using first = await serve(data, listen);
    const key = await createKey(first.addresses[0]!, await registerUser(first.addresses[0]!));
    const before = sqsClient(endpointOf(first.addresses), key);
    await before.createQueue({
      QueueName: 'jobs',
      Attributes: { Policy: '{}', VisibilityTimeout: '3600' },
    });
    await before.sendMessage({ ...at, MessageBody: 'x' });
    const [{ ReceiptHandle }] = (await before.receiveMessage(at)).Messages as [
      { ReceiptHandle: string },
    ];
    await first[Symbol.asyncDispose]();
    assert.match(first.log(), /sqs:CreateQueue.*ana.*worker.*jobs/);
    assert.match(first.log(), 'they protect nothing');
    assert.not.match(first.log(), key.secretAccessKey);
    await using second = await serve(data, listen);
    const after = sqsClient(endpointOf(second.addresses), key);
    assert.is((await after.receiveMessage(at)).Messages, undefined);
    await after.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout: 0 });
    assert.is((await after.receiveMessage(at)).Messages!.length, 1);
    const { Attributes } = await after.getQueueAttributes({
      ...at,
      AttributeNames: ['Policy'],
    });
    assert.equal(Attributes, { Policy: '{}' });
  }));

test.run();
