import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import { withCoordinator, zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { withNodeProcess } from '../rig/with-node-process.ts';
import {
  type Loose,
  objectIn,
  Pod,
  readManifest,
  readmeCommands,
  runInShell,
} from './kubernetes-pod.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const steps = (program: string) =>
  commandsOf('docs/troubleshooting.md').filter(
    ({ section, command }) =>
      section.endsWith('A forgotten admin password') &&
      command.startsWith('kubectl') === (program === 'kubectl'),
  );

test('one start with --local-admin replaces a forgotten password, and a changed password file names that way', () =>
  withNodeProcess({}, (node) =>
    withTemporaryDirectory(async (directory) => {
      const adminPasswordFile = join(directory, 'admin.password');
      writeFileSync(adminPasswordFile, 'correct horse');
      const restart = (localAdmin: boolean) =>
        node.kill('SIGTERM').then(() => node.restart({ localAdmin, adminPasswordFile }));
      await restart(true);
      installProgram(join(directory, 'bin'), process.cwd());
      const env = { PATH: `${directory}/bin:${process.env.PATH}`, HOME: directory };
      await withShell({ directory, env, terminal: true }, (shell) =>
        runCommands(shell, steps('chasqui'), (text) => text.replace('/var/lib/chasqui', node.data)),
      );
      await restart(false);
      await runInShell(directory, [
        `chasqui login admin --password-stdin --url ${node.address} < admin.password`,
      ]);
      assert.is(node.output.match(/--admin-password-file is ignored/g)?.length, 1);
    }),
  ));

/** The manifest of the cluster, after the `kubectl patch` in `command`. */
function patched(command: string): Loose[] {
  const manifest = readManifest('cluster.yaml');
  const containerOf = ({ spec }: Loose) => spec.template.spec.containers[0];
  const patch = containerOf(
    JSON.parse(/^kubectl patch statefulset chasqui --patch '(.*)'$/.exec(command)![1]!),
  );
  const container = containerOf(objectIn(manifest, 'StatefulSet', 'chasqui'));
  assert.is(patch.name, container.name);
  Object.assign(container, patch);
  return manifest;
}

test('the steps for Kubernetes set the password to that of the secret', () =>
  withCoordinator((coordinator) =>
    withTemporaryDirectory(async (directory) => {
      await using stack = new AsyncDisposableStack();
      const ports = await freePorts(9);
      const start = (manifest: Loose[], n: number) =>
        stack.use(
          new Pod(manifest, n, {
            directory,
            ip: '127.0.0.1',
            ports: ports.slice(n * 3),
            coordinator,
          }),
        );
      const { install, logIn } = readmeCommands(ports[0]!);
      await runInShell(directory, install);
      const pods = [0, 1, 2].map((n) => start(readManifest('cluster.yaml'), n));
      await Promise.all(pods.map((pod) => pod.ready()));
      /** Restarts the one pod that the steps use. */
      const rollOut = async (manifest: Loose[]) => {
        await pods[0]!.terminate();
        pods[0] = start(manifest, 0);
        await pods[0].ready();
      };
      await runInShell(directory, [
        'echo not-the-first | tee {secrets,secret-chasqui}/admin.password',
      ]);
      installProgram(join(directory, 'bin'), process.cwd());
      for (const { command } of steps('kubectl')) {
        const inPod = /^kubectl exec chasqui-0 -- (.*)/
          .exec(command)?.[1]
          ?.replace(/\/[\w/.]+/g, pods[0]!.local);
        if (inPod) {
          await runInShell(directory, [
            'export PATH=$PWD/bin:$PATH HOME=$PWD/data-chasqui-0',
            inPod,
          ]);
        } else if (command === 'kubectl rollout undo statefulset/chasqui') {
          await rollOut(readManifest('cluster.yaml'));
        } else if (command !== 'kubectl rollout status statefulset/chasqui') {
          await rollOut(patched(command));
        }
      }
      assert.match(await runInShell(directory, logIn), '"username":"admin"');
    }),
  ));

test.run();
