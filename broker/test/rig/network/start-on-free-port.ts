import type { DatabaseProcess } from '../databases/database-process.ts';
import { freePorts } from './free-ports.ts';

/** Maximum number of attempts: another process may take the port first. */
const startsMax = 3;

/** Starts a server on a free loopback port. */
export async function startOnFreePort<Server extends { readonly process: DatabaseProcess }>(
  on: (port: number) => Server,
): Promise<Server> {
  for (let attempt = 1; ; attempt++) {
    const [port] = await freePorts(1);
    const server = on(port!);
    try {
      await server.process.start();
      return server;
    } catch (error) {
      await server.process.stop();
      if (attempt === startsMax) {
        throw error;
      }
    }
  }
}
