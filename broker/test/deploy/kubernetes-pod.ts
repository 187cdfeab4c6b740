// Reads the manifests, and does for a pod of Chasqui what Kubernetes would do. Only paths and
// addresses differ.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { commandsOf } from '../readme/document-commands.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';
import { environmentOf, readDockerfile } from './read-dockerfile.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests look into objects of every kind
export type Loose = any;

const zoneLabel = "metadata.labels['topology.kubernetes.io/zone']";
const program = resolve('dist/tui/main.js');
const image = readDockerfile(readFileSync('deploy/Dockerfile', 'utf8')).at(-1)!;

export function readManifest(file: string): Loose[] {
  return parseAllDocuments(readFileSync(`deploy/kubernetes/${file}`, 'utf8')).map((document) =>
    document.toJS(),
  );
}

export const objectIn = (manifest: Loose[], kind: string, name: string): Loose =>
  manifest.find((object) => object.kind === kind && object.metadata.name === name);

/**
 * The variables of a container, with the pod's `fields` and references such as `$(POD_IP)` filled
 * in.
 */
export function variablesOf(
  { env }: Loose,
  fields: Readonly<Record<string, string>>,
): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const { name, value, valueFrom } of env) {
    variables[name] = valueFrom
      ? fields[valueFrom.fieldRef.fieldPath]
      : value.replace(/\$\((\w+)\)/g, (whole: string, other: string) => variables[other] ?? whole);
  }
  return variables;
}

/**
 * Stands in for kubectl. It copies the files of a secret to `secret-NAME`. It runs the command of
 * `exec` on this machine, with the volume of the pod chasqui-0.
 */
const kubectl = `kubectl() {
  case "$1 $2" in
    'create secret')
      local secret=secret-$4
      shift 4
      mkdir "$secret"
      while [ "$1" = --from-file ]; do find "$2" -type f -exec cp {} "$secret" ';'; shift 2; done ;;
    exec*)
      while [ "$1" != -- ]; do shift; done
      shift
      mkdir -p pod-tmp
      CHASQUI_NODE_DATA=$PWD/data-chasqui-0 "\${@//\\/tmp/pod-tmp}" ;;
    'delete pod') rm -r pod-tmp ;;
    *) return 1 ;;
  esac
}`;

/** Runs shell commands in `directory`, with a stand-in for kubectl. */
export async function runInShell(directory: string, commands: readonly string[]): Promise<string> {
  const script = [
    'set -e',
    `chasqui() { '${process.execPath}' '${program}' "$@"; }`,
    kubectl,
    ...commands,
  ];
  const env = { ...runnerVariables, PATH: process.env.PATH, HOME: directory };
  return (await promisify(execFile)('bash', ['-c', script.join('\n')], { cwd: directory, env }))
    .stdout;
}

/** The README's commands by their purpose. Those that log in use `port`. */
export function readmeCommands(port: number) {
  const inSection = (heading: string) =>
    commandsOf('deploy/kubernetes/README.md')
      .filter(({ section }) => section.endsWith(heading))
      .map(({ command }) => command.replace(':7470', `:${port}`));
  const [install, logIn] = splitAt(inSection('Install'), 'chasqui login');
  const [backUp, restore] = splitAt(inSection('Back up and restore'), 'kubectl exec -i');
  return { install, logIn, alerts: inSection('Alerts'), backUp, restore };
}

/** Splits commands before the first one that begins with `start`. */
function splitAt(commands: readonly string[], start: string): [string[], string[]] {
  const at = commands.findIndex((command) => command.startsWith(start));
  return [commands.slice(0, at), commands.slice(at)];
}

export interface PodEnvironment {
  /** The directory for the secret and the volumes. */
  readonly directory: string;
  /** A loopback address. */
  readonly ip: string;
  /** The ports that replace 7470, 7471 and 7472. */
  readonly ports: readonly number[];
  readonly coordinator?: string;
  /** The zone of the pod's machine. */
  readonly zone?: string;
}

export class Pod implements AsyncDisposable {
  readonly #container: Loose;
  readonly #podEnv: PodEnvironment;
  readonly #child: ChildProcess;
  readonly #exit: Promise<unknown[]>;
  /** Turns a path or an address of the pod into that of the test. */
  readonly local: (value: string) => string;
  #output = '';

  constructor(manifest: Loose[], ordinal: number, podEnv: PodEnvironment) {
    const { containers, volumes } = objectIn(manifest, 'StatefulSet', 'chasqui').spec.template.spec;
    const [container] = containers;
    const { directory, ip, ports, coordinator, zone = '' } = podEnv;
    const name = `chasqui-${ordinal}`;
    const local = (value: string): string => {
      if (value.startsWith('zookeeper://')) {
        return coordinator!;
      }
      if (!value.startsWith('/')) {
        return value.replace('0.0.0.0', ip).replace(/:747([012])$/, (_, n) => `:${ports[n]}`);
      }
      const mount = container.volumeMounts.find(({ mountPath }: Loose) =>
        `${value}/`.startsWith(`${mountPath}/`),
      );
      if (mount === undefined) {
        throw new Error(`${value} is on no volume`);
      }
      const secret = volumes.find((volume: Loose) => volume.name === mount.name)?.secret
        ?.secretName;
      return join(
        directory,
        secret ? `secret-${secret}` : `${mount.name}-${name}`,
        value.slice(mount.mountPath.length),
      );
    };
    const variables = {
      ...environmentOf(image),
      ...variablesOf(container, { 'metadata.name': name, 'status.podIP': ip, [zoneLabel]: zone }),
    };
    const env = Object.fromEntries(
      Object.entries(variables).map(([key, value]) => [key, local(value)]),
    );
    this.#container = container;
    this.#podEnv = podEnv;
    this.local = local;
    this.#child = spawn(process.execPath, [program, ...container.args.map(local)], {
      env: { ...runnerVariables, ...env },
    });
    this.#exit = once(this.#child, 'exit');
    this.#child.stderr!.on('data', (chunk) => {
      this.#output += chunk;
    });
  }

  /** Waits until the three probes have passed. Fails if the node ends. */
  async ready(): Promise<void> {
    const { startupProbe, livenessProbe, readinessProbe } = this.#container;
    for (const { httpGet } of [startupProbe, livenessProbe, readinessProbe]) {
      // Kubernetes repeats a probe too. On a busy machine, a node may lose its peers for a moment.
      const hasPassedOrEnded = async () =>
        this.#child.exitCode !== null || (await this.#probe(httpGet)) === 200;
      await waitUntil(`${httpGet.path} passes`, hasPassedOrEnded, {
        ...slowly,
        seen: () => this.#output,
      });
      if (this.#child.exitCode !== null) {
        throw new Error(`The node has ended, and said:\n${this.#output}`);
      }
    }
  }

  /** Sends SIGTERM, and resolves with the exit code. */
  async terminate(): Promise<unknown> {
    this.#child.kill('SIGTERM');
    return (await this.#exit)[0];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exit;
  }

  /** Calls a probe as the kubelet does, without a check of the certificate. */
  async #probe({ path, port, scheme }: Loose): Promise<number> {
    const { containerPort } = this.#container.ports.find(({ name }: Loose) => name === port);
    const url = `${scheme}://${this.#podEnv.ip}:${this.#podEnv.ports[containerPort - 7470]}${path}`;
    const [response] = await once(
      get(url, { rejectUnauthorized: false, agent: false }),
      'response',
    );
    return response.resume().statusCode;
  }
}
