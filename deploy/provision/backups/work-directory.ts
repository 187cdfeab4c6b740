// A temporary directory on a server, for a backup file on its way to or from the laptop.
//
// The laptop cannot clean up after it was killed or cut off. So the directory belongs to a shell on
// the server, to which the laptop sends heartbeats. When they end, the shell stops the directory's
// command and deletes it. After a power cut, the next such shell deletes it.
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { addAbortListener } from 'node:events';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Server } from '../inspect-server.ts';
import { killSsh, shellQuote } from '../remote-shell.ts';
import { nodeSettingsOnly } from '../settings-file.ts';
import { installedDirectory } from '../stage-release.ts';

/** /run and /tmp may be in memory. */
export const workParent = '/var/lib';
export const dataDirectory = '/var/lib/chasqui';

const program = `${installedDirectory}/chasqui`;
const heartbeatMs = 5_000;
/** How long the laptop waits for a server to delete the directory. */
const closingMs = 30_000;
/** The start of the lines that the scripts print. A login script may print other text. */
const marker = 'chasqui-transfer:';

const ownerScript = `
set -eu
umask 077
for old in $(find ${workParent} -maxdepth 1 -name 'chasqui-transfer.*' -mmin +1); do
  flock -n "$old" rm -rf "$old" || true
done

directory=$(mktemp -d ${workParent}/chasqui-transfer.XXXXXXXX)
cd "$directory"
touch running command.lock
trap 'rm -f running; flock -w 20 command.lock true || true; rm -rf "$directory"' EXIT
trap 'exit 1' HUP INT PIPE TERM
exec 9< .
flock 9

echo "${marker}$directory"
while [ -n "$(timeout 60 head -c 1)" ]; do :; done
`;

/** Runs a command until it ends or the owner stops it. Meanwhile it prints the directory's size. */
const commandScript = (command: string) => `
exec 9< command.lock
flock 9

# timeout passes a signal on to the command's children too, and kills them if they ignore it.
timeout --kill-after 10 24h ${command} > /dev/null &
while kill -0 $! 2> /dev/null && [ -e running ]; do
  (echo "${marker}$(du -sb . 2> /dev/null | cut -f 1)") || true
  sleep 0.5
done
[ -e running ] || kill $!
wait $!
`;

const fileName = 'backup.db';
const lostText =
  'The server has lost its connection to the laptop, and deleted the temporary file.';

/** Calls `onValue` for each line that a script has printed. */
function readValues(output: Readable, onValue: (value: string) => void): void {
  createInterface({ input: output }).on('line', (line) => {
    const [, value] = line.split(marker);
    if (value !== undefined) {
      onValue(value);
    }
  });
}

export class WorkDirectory {
  readonly server: Server;
  /** The directory's path on the server. */
  readonly path: Promise<string>;
  readonly #owner: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  readonly #heartbeats: NodeJS.Timeout;

  constructor(server: Server) {
    this.server = server;
    this.#owner = server.remote.spawn(ownerScript);
    this.#closed = server.remote.untilDone(this.#owner);

    this.path = new Promise((resolve, reject) => {
      readValues(this.#owner.stdout, resolve);
      this.#closed.catch(reject);
    });
    // The next call in the directory reports a lost connection.
    this.path.catch(() => {});
    this.#owner.stdin.on('error', () => {});

    this.#heartbeats = setInterval(() => this.#owner.stdin.write('.'), heartbeatMs);
  }

  /** Gives `runStorageCommand` the settings that name the node's store. */
  async prepare(settings: string): Promise<void> {
    const text = shellQuote(nodeSettingsOnly(settings));
    const path = await this.path;
    await this.server.remote.run(`printf %s ${text} | with_password > ${path}/settings`);
  }

  /** Backs the store up into the directory's file, or restores that file. Returns the stderr. */
  runStorageCommand(
    verb: 'backup' | 'restore',
    signal: AbortSignal,
    onBytes: (bytes: number) => void = () => {},
  ): Promise<string> {
    const command = `${program} storage ${verb} --data ${dataDirectory} --config settings ${fileName}`;
    return this.#call(commandScript(command), signal, ({ stdout }) =>
      readValues(stdout, (bytes) => onBytes(Number(bytes))),
    );
  }

  async fileSize(signal: AbortSignal): Promise<number> {
    return Number(await this.#valueOf(`stat -c %s ${fileName}`, signal));
  }

  /** The id of the cluster whose data the file has. Undefined if the store was empty. */
  async fileCluster(signal: AbortSignal): Promise<string | undefined> {
    const command = `${program} storage info --config none --store sqlite:${fileName} --json`;
    return JSON.parse(await this.#valueOf(command, signal)).cluster;
  }

  async fileChecksum(signal: AbortSignal): Promise<string> {
    return this.#valueOf(`sha256sum ${fileName} | cut -d ' ' -f 1`, signal);
  }

  async upload(content: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    await this.#call(`cat > ${fileName}`, signal, ({ stdin, stdout }) => {
      stdout.resume();
      // If the command ends before its input does, its exit code tells why.
      pipeline(Readable.from(content), stdin).catch(() => {});
    });
  }

  async download(onChunk: (chunk: Buffer) => Promise<void>, signal: AbortSignal): Promise<void> {
    await this.#call(`printf %s ${marker}; cat ${fileName}`, signal, async ({ stdout }) => {
      for await (const chunk of afterMarker(stdout)) {
        await onChunk(chunk);
      }
    });
  }

  /** Stops the directory's command, and deletes the directory. */
  async close(): Promise<void> {
    clearInterval(this.#heartbeats);
    this.#owner.stdin.end();

    const timer = setTimeout(() => killSsh(this.#owner), closingMs);
    await this.#closed.catch(() => {});
    clearTimeout(timer);
  }

  async #valueOf(command: string, signal: AbortSignal): Promise<string> {
    let result = '';
    await this.#call(
      `value=$(${command}); printf '%s\\n' "${marker}$value"`,
      signal,
      ({ stdout }) =>
        readValues(stdout, (value) => {
          result = value;
        }),
    );
    return result;
  }

  /** Runs a script in the directory, while `use` handles its streams. Returns its stderr. */
  async #call(
    script: string,
    signal: AbortSignal,
    use: (ssh: ChildProcessWithoutNullStreams) => Promise<void> | void,
  ): Promise<string> {
    const { remote } = this.server;
    const enter = `cd ${await this.path} 2> /dev/null || { echo ${shellQuote(lostText)} >&2; exit 1; }`;
    signal.throwIfAborted();

    const ssh = remote.spawn(`set -eu; umask 077; ${enter}; ${script}`);
    using _abort = addAbortListener(signal, () => killSsh(ssh));

    try {
      const [errors] = await Promise.all([remote.untilDone(ssh), use(ssh)]);
      return errors;
    } finally {
      killSsh(ssh);
    }
  }
}

/** Deletes several directories at once, so that a server that hangs delays no other. */
export const closeInParallel = (directories: readonly WorkDirectory[]): AsyncDisposable => ({
  async [Symbol.asyncDispose]() {
    await Promise.all(directories.map((directory) => directory.close()));
  },
});

/** Passes on the bytes that follow the first marker. */
async function* afterMarker(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let start: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of chunks) {
    if (start === undefined) {
      yield chunk;
      continue;
    }

    start = Buffer.concat([start, chunk]);
    const at = start.indexOf(marker);
    if (at >= 0) {
      yield start.subarray(at + marker.length);
      start = undefined;
    }
  }
}
