// The cluster of the deployment guide. On each server, the node, MariaDB and ZooKeeper share one
// small disk, and a queue without consumers fills it.
import * as assert from 'uvu/assert';
import type { Shell } from '../readme/with-shell.ts';
import { testUnless } from '../rig/test-unless.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { follow, installing, outputOf } from './follow-guide.ts';
import { missingServers, withServers } from './with-servers.ts';

const test = testUnless(missingServers());

const servers = [1, 2, 3];
/** The free space of each disk when the cluster is set up. */
const freeMiB = 450;
const keptPayloads = Array.from({ length: 50 }, (_, index) => `${index + 1}`);

const onServer = (shell: Shell, number: number, command: string) =>
  outputOf(shell, `ssh admin@203.0.113.${number} '${command}'`);

const onEachServer = async (shell: Shell, command: string) => {
  const outputs = [];
  for (const number of servers) {
    outputs.push(await onServer(shell, number, command));
  }
  return outputs;
};

const printFreeMiB = 'df --output=avail -m /var/lib/mysql | tail -1';
const printProcesses = 'systemctl show --property MainPID --value zookeeper mariadb';

/**
 * Waits until the text of `why` passes a check, and returns it with all spacing as single spaces.
 */
function untilWhy(
  shell: Shell,
  what: string,
  isWanted: (text: string) => boolean,
): Promise<string> {
  const why = async () => (await shell.run('chasqui why')).output.replace(/\s+/g, ' ');
  const check = async () => {
    const text = await why();
    return isWanted(text) && text;
  };
  return waitUntil(`why ${what}`, check, { ...slowly, everyMs: 1_000, seen: why });
}

/** Sends 32 messages of 1 MB to the queue `backlog`. Returns the error, if there is one. */
async function sendBatch(shell: Shell): Promise<string | undefined> {
  const { output, exitCode } = await shell.run(
    'chasqui queue send backlog --lines -f batch.txt --timeout 20s',
    installing,
  );
  return exitCode === 0 ? undefined : output;
}

async function fillUntilRefused(shell: Shell): Promise<void> {
  for (let batch = 0; batch < 4; batch++) {
    assert.is(await sendBatch(shell), undefined);
  }
  const warning = /n\d is low on disk space.*?purge a backlog/;
  await untilWhy(shell, 'warns', (text) => warning.test(text));

  const refusal = await waitUntil('a send is refused', () => sendBatch(shell), slowly);
  assert.match(refusal, /storage_full|disk|space/);
}

/** Follows the advice of `why`: the events name the backlog, and a purge deletes it. */
async function purgeAsAdvised(shell: Shell): Promise<void> {
  const advice = /The disk of n\d is full.*?purge a backlog.*?chasqui cluster events/;
  const text = await untilWhy(shell, 'names a full disk', (text) => advice.test(text));
  assert.not.match(text, /network|ZooKeeper/);

  const largest = async () =>
    /the queue (\w+), with/.exec(await outputOf(shell, 'chasqui cluster events'))?.[1];
  const queue = await waitUntil('an event names the backlog', largest, slowly);
  await outputOf(shell, `chasqui queue purge ${queue} --yes`);
}

test("a backlog fills the disks of the guide's cluster twice, and each time the advice of why heals it", () =>
  withServers(
    ['prepared', 'prepared', 'prepared'],
    async ({ shell }) => {
      await follow(shell, 'Three machines');
      await onEachServer(shell, `sudo fallocate -l $(($(${printFreeMiB}) - ${freeMiB}))M /other`);
      const processes = await onEachServer(shell, printProcesses);
      await outputOf(shell, 'head -c 24000000 /dev/urandom | base64 -w 1000000 > batch.txt');
      await outputOf(shell, 'chasqui queue create backlog && chasqui queue create kept');
      await outputOf(shell, `seq ${keptPayloads.length} | chasqui queue send kept --lines -`);

      for (const restarted of [1, 2]) {
        await fillUntilRefused(shell);
        for (const free of await onEachServer(shell, printFreeMiB)) {
          assert.ok(Number(free) >= 64, `only ${free} MiB are left for ZooKeeper and MariaDB`);
        }

        await onServer(shell, restarted, 'sudo systemctl restart chasqui');
        await purgeAsAdvised(shell);
        await untilWhy(shell, 'finds no full disk', (text) => !/is (too )?full/.test(text));
        await outputOf(shell, 'chasqui cluster status --wait');
      }

      assert.equal(await onEachServer(shell, printProcesses), processes);
      await outputOf(shell, 'chasqui queue send backlog again');
      const kept = await outputOf(shell, 'chasqui queue receive kept --count 50 --ack --raw | cat');
      assert.equal(kept.split(/\s+/), keptPayloads);
    },
    { freeSpace: '1500m' },
  ));

test.run();
