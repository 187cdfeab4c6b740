import * as assert from 'uvu/assert';
import { runCommands } from '../readme/run-commands.ts';
import type { Shell } from '../readme/with-shell.ts';
import { testUnless } from '../rig/test-unless.ts';
import { commandsOf, follow, guideText, installing, outputOf, provision } from './follow-guide.ts';
import { missingServers, withServers } from './with-servers.ts';

const test = testUnless(missingServers());

const disks = ['prepared', 'prepared', 'prepared', 'prepared'] as const;
const databaseHost = '203.0.113.4';
const storeUrl = /mysql:\S+\{node\}/.exec(guideText)![0];
const databaseName = new URL(storeUrl).hostname;

/** Makes the fourth server a provider's database: it needs TLS, and has a CA of its own. */
async function startDatabase(shell: Shell): Promise<void> {
  await outputOf(
    shell,
    `chasqui cert dev --nodes db --host ${databaseName} --out secrets &&
     echo ${databaseHost} ${databaseName} | ssh admin@203.0.113.1 sudo tee -a /etc/hosts &&
     mv secrets/ca.pem secrets/store-ca.pem &&
     scp -q secrets/node-db.* admin@${databaseHost}: &&
     ssh admin@${databaseHost} sudo sh -e << 'END'
       install -o mysql node-db.* /etc/mysql
       printf '%s\\n' [mysqld] bind_address=0.0.0.0 skip_name_resolve max_allowed_packet=64M \\
         ssl_cert=/etc/mysql/node-db.pem ssl_key=/etc/mysql/node-db.key.pem > /etc/mysql/mariadb.conf.d/99.cnf
       systemctl start mariadb
       mariadb -e "CREATE DATABASE chasqui_n1; GRANT ALL ON chasqui_n1.* TO chasqui IDENTIFIED BY 'secret' REQUIRE SSL"
END`,
  );
}

/** Runs a node on the laptop with its store in the database, and sends a message. */
async function startOnLaptop(shell: Shell): Promise<void> {
  await startDatabase(shell);
  const url = `${storeUrl.replace('{node}', 'n1').replace(databaseName, databaseHost)}?sslmode=require`;
  await outputOf(shell, `export CHASQUI_NODE_STORE='${url}'`);

  const { fits, output } = await shell.start('chasqui up &', ['…', 'stop …', '…'], installing);
  assert.ok(fits, output);
  await outputOf(shell, 'chasqui queue create orders && chasqui queue send orders early');
}

/** Logs in to the single server, grows it, and receives its message from the two new nodes. */
async function growAndReceive(shell: Shell): Promise<void> {
  const login = commandsOf('Three machines').slice(-2);
  await runCommands(shell, login);

  await follow(shell, 'From one node to three');
  assert.match(await outputOf(shell, 'chasqui cluster status'), /coordinator +zookeeper.*node n3/s);

  await outputOf(shell, 'ssh admin@203.0.113.1 sudo systemctl stop chasqui');
  assert.match(await outputOf(shell, 'chasqui queue receive orders --raw --timeout 1m'), /early$/);
}

test("a laptop's node moves to a server, and grows to three nodes", () =>
  withServers(disks, async ({ shell }) => {
    await startOnLaptop(shell);

    await follow(shell, 'Moving a node to a server', 'One machine');

    await growAndReceive(shell);
  }));

test("a node on a provider's database grows to three nodes, after a wrong password was corrected", () =>
  withServers(disks, async ({ shell }) => {
    await startOnLaptop(shell);
    const line = /n1 \S+ secrets\/.*/.exec(guideText)![0];
    await outputOf(shell, `chasqui down && echo '${line}' > servers.txt`);
    const provisionWith = (url: string) => `echo '${url}' > secrets/store.url && ${provision}`;

    const refused = await shell.run(provisionWith(storeUrl.replace('secret', 'typo')), installing);
    assert.match(refused.output, /Access denied.*stopped at n1/s, refused.output);
    assert.not.match(refused.output, 'typo');
    await outputOf(shell, provisionWith(storeUrl));

    await growAndReceive(shell);
  }));

test.run();
