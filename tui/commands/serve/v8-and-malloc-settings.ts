// The settings of V8 and of the allocator for a process that runs a node. A process can get them
// only at its start: Node.js warns that a later change of V8's flags may crash it or lose data.
// docs/internals/measurements.md says how they were chosen.
import { spawnSync } from 'node:child_process';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { wouldLoseDescriptors } from './detect-inherited-descriptors.ts';

const semiSpaceMib = 8;
const youngGenerationFlag = `--max-semi-space-size=${semiSpaceMib}`;
/** Up to this much memory, V8's default young generation is smaller than ours. */
const smallMachineBytes = 512 * 2 ** 20;

/** The flags that Node.js documents. */
const nodeFlags = [
  // The default of four helper threads takes the cores from the main thread and the store.
  '--v8-pool-size=2',
  // The young generation would grow to 64 MiB, although little survives there.
  youngGenerationFlag,
  // `releaseStartMemory` needs it.
  '--expose-gc',
];

/** The flags for V8 14. Another V8 does not get them, because Node.js exits at an unknown flag. */
const v8Flags = [
  // V8's own choice takes more memory at a steady rate, and more time with large payloads.
  '--heap-growing-percent=50',
  // V8 would collect the whole heap after every 64 MB of payloads.
  '--external-memory-accounted-in-global-limit',
  // After a burst, V8 would go on creating messages in the old generation, with their buffers.
  '--no-allocation-site-pretenuring',
  // A request runs hundreds of functions once each, so they would stay slow for a long time.
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-turbofan=1000',
  // A full collection would free the hidden classes of short-lived objects, and with them the
  // optimized code that handles messages.
  '--retain-maps-for-n-gc=1000',
];

/** The GNU C library would keep free memory for each thread. */
const allocatorVariables = { MALLOC_ARENA_MAX: '2' };

/** The flags and the environment that Node.js is started with. */
export interface ProcessSettings {
  readonly execArgv: string[];
  readonly env: NodeJS.ProcessEnv;
}

/** The facts about a Node.js that starts with only the user's flags. */
export interface EngineInfo {
  readonly v8Version: string;
  /** The limit of both generations in bytes, or 0 if it is unknown. */
  readonly heapLimit: number;
}

/** Adds a node's settings to the user's `own`, which win. */
export function withNodeSettings(
  own: ProcessSettings,
  { v8Version, heapLimit } = probeEngine(own),
): ProcessSettings {
  const ownSubjects = new Set(flagsOf(own).map(subjectOf));
  const ours = v8Version.startsWith('14.') ? [...nodeFlags, ...v8Flags] : nodeFlags;
  const missing = ours.filter((flag) => !ownSubjects.has(subjectOf(flag)));
  const oldGeneration = missing.includes(youngGenerationFlag) ? flagsToKeep(heapLimit) : [];

  return {
    execArgv: [...missing, ...own.execArgv, ...oldGeneration],
    env: { ...allocatorVariables, ...own.env },
  };
}

/**
 * The flags that give the old generation the space that the young one loses. The memory budgets are
 * parts of the heap's limit, so a lower limit could make a node refuse the data that it has.
 */
function flagsToKeep(heapLimit: number): string[] {
  const machineBytes = Math.min(totalmem(), process.constrainedMemory() || totalmem());
  if (heapLimit === 0 || machineBytes <= smallMachineBytes) {
    return [];
  }

  // The young generation has two semi-spaces, and a third space of that size for large objects.
  return [`--max-old-space-size=${Math.ceil(heapLimit / 2 ** 20) - 3 * semiSpaceMib}`];
}

/** Starts Node.js for a moment, and asks it for its facts. */
function probeEngine(own: ProcessSettings): EngineInfo {
  // The user's other flags may print something, or wait for a debugger.
  const heapFlags = flagsOf(own).filter((flag) => subjectOf(flag) === 'max-old-space-size');
  const env = { ...own.env, NODE_OPTIONS: heapFlags.join(' ') };
  const code = "process.versions.v8 + ' ' + v8.getHeapStatistics().heap_size_limit";
  const { stdout } = spawnSync(process.execPath, ['-p', code], { env, encoding: 'utf8' });

  const [v8Version = '', heapLimit] = (stdout ?? '').split(' ');
  return { v8Version, heapLimit: Number(heapLimit) || 0 };
}

/** The flags of a process. A later flag overrides an earlier one. */
function flagsOf({ execArgv, env }: ProcessSettings): string[] {
  return [...(env.NODE_OPTIONS ?? '').split(' '), ...execArgv];
}

/**
 * The thing that a flag sets, however it is spelled. Several flags decide how the generations
 * divide the heap. A percentage is among them, because it would override `flagsToKeep`.
 */
function subjectOf(flag: string): string {
  const [spelled = ''] = flag.replaceAll('_', '-').split('=');
  const name = spelled.replace(/^"?-+(no-?)?/, '');
  return /semi-space-size|max-heap-size|size-percentage/.test(name) ? 'generations' : name;
}

/** Whether these arguments of `chasqui` name a command that may run a node in its own process. */
export function mayRunNode(args: readonly string[]): boolean {
  const command = args.find((word) => !word.startsWith('-'));
  return command === 'serve' || command === 'up';
}

/**
 * Starts this program again with a node's settings, in the same process. It returns if the process
 * has the flags already, or cannot start again. The node then runs with the settings that it has.
 */
export function restartWithNodeSettings(): void {
  const { execArgv, env } = withNodeSettings(process, {
    v8Version: process.versions.v8,
    heapLimit: getHeapStatistics().heap_size_limit,
  });
  const hasFlags = execArgv.length === process.execArgv.length;
  if (hasFlags || wouldLoseDescriptors()) {
    return;
  }

  try {
    process.execve?.(process.execPath, [process.argv0, ...execArgv, ...process.argv.slice(1)], env);
  } catch {
    // Node's permission model forbids it.
  }
}
