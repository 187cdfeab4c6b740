import { limits } from '../../../proto/limits.ts';

let name: string | undefined;

/**
 * `host:pid` of this process. Empty in a browser, and in a runtime that does not report its host.
 */
export function processName(): string {
  name ??= readName();
  return name;
}

function readName(): string {
  try {
    const host = globalThis.process.getBuiltinModule('node:os').hostname();
    const pid = `:${globalThis.process.pid}`;
    return host.slice(0, limits.consumerLengthMax - pid.length) + pid;
  } catch {
    return '';
  }
}
