import type { ZooKeeperLocation } from '../coordinator/zookeeper/parse-zookeeper-url.ts';
import { znodePaths } from '../coordinator/zookeeper/znode-paths.ts';
import {
  ZooKeeperRefusal,
  ZooKeeperUnreachable,
} from '../coordinator/zookeeper/znode-types-and-errors.ts';
import { ZooKeeperSession } from '../coordinator/zookeeper/zookeeper-session.ts';
import { systemAfter, withinTime } from '../runtime/time/clock.ts';

const timeoutMs = 10_000;

/**
 * Gives every znode of a stopped cluster to a new secret, and returns their number. The session
 * holds both secrets, so an interrupted run can be repeated. Rejects with `ZooKeeperRefusal` or
 * `ZooKeeperUnreachable`.
 */
export async function replaceSecret(
  { servers, path }: ZooKeeperLocation,
  oldSecret: string,
  secret: string,
) {
  const paths = znodePaths(path);
  const reached = Promise.withResolvers<true>();
  const onChange = () => reached.resolve(true);
  const session = new ZooKeeperSession({
    servers,
    secret,
    oldSecret,
    timeoutMs,
    heartbeatPath: path,
    onChange,
  });
  try {
    const isReached = await withinTime(systemAfter, timeoutMs, reached.promise);
    if (!isReached) {
      throw new ZooKeeperUnreachable('ZooKeeper does not respond');
    }
    await session.catchUp();
    if (!(await session.exists(paths.cluster))) {
      throw new ZooKeeperRefusal(`there is no cluster at ${path}`);
    }
    const all = await subtree(session, path);
    const running = all.flatMap((znode) =>
      znode.startsWith(`${paths.nodes}/`) ? [znode.slice(path.length)] : [],
    );
    const nodes = new Set(
      running.flatMap((znode) => (znode.split('/').length > 3 ? [znode.split('/')[2]] : [])),
    );
    if (nodes.size > 0) {
      const advice = 'Stop every node first. ZooKeeper notices a killed one after 10 s';
      throw new ZooKeeperRefusal(`these nodes still run: ${[...nodes].join(', ')}. ${advice}`);
    }
    // The root comes first, so that no node with the old secret gets far.
    for (const znode of all) {
      await session.protect(znode);
    }
    return all.length;
  } finally {
    session.close();
  }
}

/** The path of a znode and those of all its descendants, parents first. */
async function subtree(session: ZooKeeperSession, path: string): Promise<string[]> {
  const children = (await session.children(path)) ?? [];
  return [
    path,
    ...(await Promise.all(children.map((name) => subtree(session, `${path}/${name}`)))).flat(),
  ];
}
