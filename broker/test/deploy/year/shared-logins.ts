import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Laptop } from '../with-servers.ts';

/** Makes the laptop's ssh reuse one connection per server. The year has over a thousand calls. */
export class SharedLogins implements Disposable {
  readonly #sockets: string;

  constructor({ env, sshConfig }: Laptop) {
    this.#sockets = join(env.HOME!, 'logins');
    mkdirSync(this.#sockets);

    const settings = ['ControlMaster auto', `ControlPath ${this.#sockets}/%h`, 'ControlPersist 60'];
    appendFileSync(sshConfig, `\n${settings.join('\n')}\n`);
  }

  /** Closes the connections. One to a server that is gone would make the next call hang. */
  close(): void {
    for (const host of readdirSync(this.#sockets)) {
      spawnSync('ssh', ['-F', 'none', '-S', join(this.#sockets, host), '-O', 'exit', host]);
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
