import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startNode } from '../../../broker/main.ts';
import { freePorts } from '../../../broker/test/rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';

export interface NodeUnderTest {
  readonly url: string;
  /** Refresh token of the local admin. */
  readonly adminToken: string;
  /** Closes the node in order and starts it again, on the same directory and address. */
  restart(whileDown?: () => Promise<void>): Promise<void>;
  /** Registers a user and returns an access token. */
  tokenOf(username: string): Promise<string>;
}

const password = 'correct horse';

/**
 * A real node in this process, in an empty directory; in memory unless `store` names a file in the
 * directory.
 */
export async function withNode(
  action: (node: NodeUnderTest) => Promise<void>,
  store: (directory: string) => string = () => 'memory:',
): Promise<void> {
  await withTemporaryDirectory(async (directory) => {
    const start = (listen: string) =>
      startNode(
        testNodeSettings(directory, {
          node: 'a',
          store: store(directory),
          listen: [listen],
          partitions: 8,
        }),
      );
    let node = await start(`http://127.0.0.1:${(await freePorts(1))[0]}`);
    const [url] = node.addresses as [string];
    const restart = async (whileDown?: () => Promise<void>) => {
      await node.close();
      await whileDown?.();
      node = await start(url);
    };
    try {
      const adminToken = (await readFile(join(directory, 'admin.token'), 'utf8')).trim();
      await action({ url, adminToken, restart, tokenOf: (username) => tokenOf(url, username) });
    } finally {
      await node.close();
    }
  });
}

async function tokenOf(url: string, username: string): Promise<string> {
  await using client = await connect({ nodes: url });
  await client.users.register({ username, password });
  return (await client.sessions.logIn({ username, password })).accessToken;
}

/** A node, and a client of its admin. */
export async function withNodeAndClient(
  action: (client: Chasqui, node: NodeUnderTest) => Promise<void>,
  store?: (directory: string) => string,
): Promise<void> {
  await withNode(async (node) => {
    await using client = await connect({ nodes: node.url, refreshToken: node.adminToken });
    await action(client, node);
  }, store);
}
