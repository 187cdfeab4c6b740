import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { withProxy } from '../../broker/test/rig/network/with-proxy.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { withFailureRig } from '../test/failure-rig.ts';

const test = testUnless(missingPackage('golang-go'));

async function build(directory: string): Promise<string> {
  const program = join(directory, 'send');
  const env = { PATH: process.env.PATH, HOME: directory, CGO_ENABLED: '0' };
  await promisify(execFile)('go', ['build', '-o', program, 'examples/go-sender/send.go'], { env });
  return program;
}

test('the Go sender stores a message once through a crash, a lost response and a full queue', () =>
  withTemporaryDirectory(async (directory) => {
    const program = await build(directory);
    await withFailureRig(async (rig) => {
      await rig.admin.queues.create({ name: 'jobs', maxLength: 3, maxBytes: 4_000 });
      await rig.allow('jobs', 'publish');
      const jobs = rig.admin.queue('jobs');
      const send = (n: number, env = {}) => rig.start([program, 'jobs', `job-${n}`, `${n}`], env);

      const early = await rig.restart('SIGKILL', async () => {
        const sender = send(1);
        await sender.says(/trying again/);
        return sender;
      });
      assert.is(await early.end(), 0);

      await withProxy(rig.addresses[0], async (proxy) => {
        proxy.once('cut');
        const withLostResponse = send(2, { CHASQUI_URL: proxy.address });
        assert.is(await withLostResponse.end(), 0);
        assert.match(withLostResponse.output, /trying again.*\nsent \d+-\d+\n$/);
      });

      const tooLarge = rig.start([program, 'jobs', 'large', `"${'x'.repeat(5_000)}"`]);
      assert.is(await tooLarge.end(), 1);
      assert.match(tooLarge.output, /^.*payload_too_large.*\n$/);

      assert.is(await send(3).end(), 0);
      const waiting = send(4);
      await waiting.says(/queue_full/);
      await rig.admin.queues.update('jobs', { maxLength: 4 });
      assert.is(await waiting.end(), 0);
      assert.equal(
        (await jobs.browse()).messages.map(({ payload }) => payload),
        [1, 2, 3, 4],
      );
    });
  }));

test.run();
