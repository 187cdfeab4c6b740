// The events of the year in which servers move, fail or are lost.
import * as assert from 'uvu/assert';
import { follow, installing, outputOf, provision } from '../follow-guide.ts';
import {
  listedAddresses,
  onLaptop,
  onServers,
  printProcesses,
  readCluster,
} from './listed-servers.ts';
import { followAround, type Year } from './year.ts';

const firstServers = [1, 2, 3];

/** Follows a section, and gives these servers the addresses that servers.txt has at each run. */
async function followWithAddresses(
  { laptop }: Year,
  heading: string,
  servers: readonly number[],
): Promise<void> {
  await followAround(laptop, heading, (run) => {
    for (const [index, address] of listedAddresses(laptop).entries()) {
      laptop.network.setPublicAddress(servers[index]!, address);
    }
    return run();
  });

  const { nodes } = await readCluster(laptop);
  assert.equal(
    nodes.map(({ advertised }) => advertised),
    listedAddresses(laptop).map((address) => `https://${address}:7470`),
  );
}

export async function changeAddresses(year: Year): Promise<void> {
  const before = listedAddresses(year.laptop);

  await followWithAddresses(year, 'New addresses', firstServers);

  assert.not.equal(listedAddresses(year.laptop), before);
}

/**
 * Changes a setting while the third server is unplugged, and applies it when the server is back.
 */
export async function runWithServerDown({ laptop }: Year): Promise<void> {
  const { shell, network } = laptop;
  // The handles of the firewall's rules change whenever they are loaded.
  const printState = `${printProcesses}; nft --handle list ruleset; cat /opt/zookeeper/conf/zoo.cfg`;
  const readState = () => onServers(laptop, printState, listedAddresses(laptop).slice(0, 2));
  const before = await readState();

  network.unplug(3);
  await onLaptop(laptop, 'echo CHASQUI_NODE_LOG_LEVEL=warn >> deploy/chasqui.env');
  const { output, exitCode } = await shell.run(provision, installing);

  assert.is(exitCode, 1, output);
  assert.match(output, /Left to do:\n.*n3.*\n.*n1: .*restart.*\n.*n2: .*restart/, output);
  assert.equal(await readState(), before);

  network.plugIn(3);
  assert.match(await outputOf(shell, provision), /(?:restarting chasqui.*){3}/s);
}

/** Backs the cluster up while a program sends. */
export async function backUp({ laptop, ledger }: Year): Promise<void> {
  await ledger.sendDuring(() => {
    ledger.recordBackup();
    return follow(laptop.shell, 'Back up the servers');
  }, 'heavy');

  assert.ok(await onLaptop(laptop, 'find backups -type f'), 'there is no backup');
  assert.is(await onLaptop(laptop, 'find backups -type f ! -perm 600'), '');
}

/** Destroys all servers, and restores the last backup onto new ones. */
export async function restoreOntoNewServers(year: Year): Promise<void> {
  const { laptop, ledger } = year;
  await Promise.all(firstServers.map(laptop.destroy));
  const servers = await laptop.addServers(['prepared', 'prepared', 'prepared']);
  // The guide logs in at 203.0.113.1.
  await onLaptop(laptop, "sed -i 's/@203.0.113.1/@203.0.113./' servers.txt");

  await followWithAddresses(year, 'Restore the servers', servers);
  ledger.recordRestore();
}
