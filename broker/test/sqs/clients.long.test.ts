// Runs the samples of docs/sqs.md. On Debian 12, the AWS CLI and boto3 speak the Query protocol.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { spawnChasqui } from '../../../tui/commands/test/spawn-chasqui.ts';
import { makeDevCertificates } from '../../offline/dev-certificates.ts';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import { withTemporaryFolder } from '../rig/temporary-folder.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { withNode } from '../rig/with-node.ts';
import { createKey, endpointOf, region, type SqsNode, sqsClient, withSqsNode } from './sqs-node.ts';

const test = testUnless(missingPackage('python3-boto3', 'python3-celery', 'python3-pycurl', 'awscli'));
const page = 'docs/sqs.md';
const python = '/usr/bin/python3';

/** Points a sample at the test's node. */
const here = ({ endpoint }: SqsNode, text: string) => text.replaceAll('127.0.0.1:9324', new URL(endpoint).host);

function sampleOf(node: SqsNode, heading: string): string {
  const sample = readFileSync(page, 'utf8')
    .split(`### ${heading}\n`)[1]!
    .split(/```\w*\n/)[1]!;
  assert.match(sample, '127.0.0.1:9324', 'a sample without an endpoint would call AWS');
  return here(node, sample);
}

/** The whole environment of a client. It has none of the machine's settings for AWS or proxies. */
const environmentOf = ({ key, node }: SqsNode) => ({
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
  node: SqsNode,
  [program, ...args]: string[],
  texts: readonly string[],
  then: () => Promise<unknown>,
) {
  const child = spawn(program!, args, { env: environmentOf(node), stdio: ['ignore', 'pipe', 'pipe'] });
  const exit = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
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
  assert.is(samples.length, 8);
  for (const sample of samples.slice(1)) assert.match(sample, /(endpoint.*|sqs:\/\/.*)127\.0\.0\.1:9324/);
});

test('the commands of the page work, with the AWS CLI', () =>
  withSqsNode({}, (node) => {
    const { address, token, data } = node.node;
    installProgram(join(data, 'bin'), process.cwd());
    const env = { ...environmentOf(node), CHASQUI_URL: address, CHASQUI_TOKEN: token };
    return withShell({ folder: data, env, terminal: true }, (shell) =>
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
    assert.is(output, "invoice 7\na InvalidMessageContents\nTrue True 1\n{'team': 'a&b'}\nmissing\n");
  }));

test('a Celery worker runs tasks, and deletes their messages', () =>
  withSqsNode({}, async (node) => {
    writeFileSync(join(node.node.data, 'tasks.py'), sampleOf(node, 'Celery'));
    await runPython(node, 'from tasks import add\nfor a in range(3): add.delay(a, 40)');
    const worker = [python, '-m', 'celery', '-A', 'tasks', 'worker', '--pool', 'solo', '--loglevel', 'info'];
    await runUntil(node, worker, ['s: 40', 's: 41', 's: 42'], acked(node, 'celery', 3));
  }));

test('sqs-consumer handles and deletes messages that REST sent', () =>
  withSqsNode({}, async (node) => {
    await node.rest('POST', '/queues', { name: 'emails' });
    await node.rest('POST', '/queues/emails/messages', { messages: [{ payload: { to: 1 } }, { payload: { to: 2 } }] });
    const program = [process.execPath, '--input-type=module', '--eval', sampleOf(node, 'sqs-consumer')];
    await runUntil(node, program, ['{"to":1}', '{"to":2}'], acked(node, 'emails', 2));
  }));

test('over TLS, queue URLs begin with https', () =>
  withTemporaryFolder((folder) => {
    const { ca, nodes } = makeDevCertificates({ folder, nodes: ['n1'], hosts: ['127.0.0.1'], now: Date.now() });
    const settings = { listen: ['sqss://127.0.0.1:0', 'http://127.0.0.1:0'], tls: { ...nodes.get('n1')!, ca } };
    return withNode(settings, async ({ address, token, running }) => {
      const requestHandler = { httpsAgent: new Agent({ ca: readFileSync(ca) }) };
      const sqs = sqsClient(endpointOf(running.addresses), await createKey(address, token), { requestHandler });
      assert.match(
        (await sqs.createQueue({ QueueName: 'jobs' })).QueueUrl!,
        /^https:\/\/127\.0\.0\.1:\d+\/0{12}\/jobs$/,
      );
    });
  }));

test('a key and a hidden message outlast a restart, and the log has the changes and the warning', () =>
  withTemporaryFolder(async (data) => {
    const serve = async () => {
      const listen = ['--listen=sqs://127.0.0.1:0', '--listen=http://127.0.0.1:0'];
      const process = spawnChasqui(['serve', `--data=${data}`, '--config=none', '--partitions=2', ...listen]);
      const note = () => JSON.parse(readFileSync(join(data, 'node.json'), 'utf8')).addresses as string[];
      const stop = async () => {
        const closed = once(process.child, 'close');
        if (process.child.kill('SIGTERM')) await closed;
      };
      const addresses = await waitUntil('the node serves', () => process.out() !== '' && note(), slowly);
      return { addresses, log: () => process.out() + process.err(), [Symbol.asyncDispose]: stop };
    };
    const at = { QueueUrl: 'jobs' };
    await using first = await serve();
    const key = await createKey(first.addresses[0]!, await registerUser(first.addresses[0]!));
    const before = sqsClient(endpointOf(first.addresses), key);
    await before.createQueue({
      QueueName: 'jobs',
      Attributes: { KmsMasterKeyId: 'alias/a', VisibilityTimeout: '3600' },
    });
    await before.sendMessage({ ...at, MessageBody: 'x' });
    const [{ ReceiptHandle }] = (await before.receiveMessage(at)).Messages as [{ ReceiptHandle: string }];
    await first[Symbol.asyncDispose]();
    assert.match(first.log(), /sqs:CreateQueue.*ana.*worker.*jobs/);
    assert.match(first.log(), 'they protect nothing');
    assert.not.match(first.log(), key.secretAccessKey);
    await using second = await serve();
    const after = sqsClient(endpointOf(second.addresses), key);
    assert.is((await after.receiveMessage(at)).Messages, undefined);
    await after.changeMessageVisibility({ ...at, ReceiptHandle, VisibilityTimeout: 0 });
    assert.is((await after.receiveMessage(at)).Messages!.length, 1);
    const { Attributes } = await after.getQueueAttributes({ ...at, AttributeNames: ['KmsMasterKeyId'] });
    assert.equal(Attributes, { KmsMasterKeyId: 'alias/a' });
  }));

test.run();
