import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { makeDevCertificates } from '../../admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { patienceMs } from '../rig/wait-until.ts';
import { ana, withMqttNode } from './mqtt-node.ts';

const test = testUnless(missingPackage('mosquitto-clients'));

test('mosquitto_sub gets the retained and the missed messages of mosquitto_pub, in each protocol version', () =>
  withMqttNode({}, async (node) => {
    const { hostname, port } = new URL(node.url());
    for (const version of ['mqttv31', 'mqttv311', 'mqttv5']) {
      const common = [
        '-h',
        hostname,
        '-p',
        port,
        '-V',
        version,
        '-u',
        ana.username,
        '-P',
        ana.password.toString(),
      ];
      const run = async (verb: string, words: string) =>
        (
          await promisify(execFile)(`mosquitto_${verb}`, [...common, ...words.split(' ')], {
            timeout: patienceMs,
          })
        ).stdout;
      await run('pub', `-t home/${version}/kitchen -m 21 -q 1 -r`);
      assert.is(await run('sub', `-t home/${version}/# -C 1 -v`), `home/${version}/kitchen 21\n`);
      const session = `-t door/${version} -q 2 -c -i ${version}`;
      await run('sub', `${session} -E`);
      for (const qos of [1, 2]) {
        await run('pub', `-t door/${version} -m ${qos} -q ${qos}`);
      }
      assert.is(await run('sub', `${session} -C 2`), '1\n2\n');
    }
  }));

test('mosquitto_pub logs in by certificate, or by password if it has none', () =>
  withTemporaryDirectory((directory) => {
    const made = makeDevCertificates({
      directory,
      nodes: ['n1'],
      devices: ['ana'],
      hosts: ['127.0.0.1'],
      now: Date.now(),
    });
    const tls = { ...made.nodes.get('n1')!, ca: made.ca };
    const listen = ['http://127.0.0.1:0', 'mqtts://127.0.0.1:0'];
    return withMqttNode({ listen, tls, mqttClientCa: made.deviceCa }, async (node) => {
      const common = [
        '-L',
        `${node.url('mqtts')}/home`,
        '--cafile',
        made.ca,
        '-m',
        '21',
        '-q',
        '1',
      ];
      const run = (...words: string[]) =>
        promisify(execFile)('mosquitto_pub', [...common, ...words], { timeout: patienceMs }).then(
          () => 'ok',
          (error) => error.stderr,
        );
      const { cert, key } = made.devices.get('ana')!;
      assert.is(await run('--cert', cert, '--key', key), 'ok');
      assert.is(await run('-u', ana.username, '-P', ana.password.toString()), 'ok');
      assert.match(await run('--cert', tls.cert, '--key', tls.key), 'not authorised');
    });
  }));

test.run();
