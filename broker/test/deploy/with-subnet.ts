import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

const port = 7470;

/**
 * Reserves a loopback subnet `127.X.Y.` for programs with fixed ports, by listening on its last
 * address. So parallel runs do not collide, and a killed process frees its subnet.
 */
export async function withSubnet<T>(body: (subnet: string) => Promise<T>): Promise<T> {
  const subnet = `127.${randomInt(1, 255)}.${randomInt(256)}.`;
  const owner = createServer().listen(port, `${subnet}255`);
  try {
    await once(owner, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') {
      return withSubnet(body);
    }
    throw error;
  }
  try {
    return await body(subnet);
  } finally {
    owner.close();
  }
}
