import type { NodeRuntime } from '../runtime/node-runtime.ts';

/** @deprecated `new NodeParts(runtime)` returns the runtime. Pass it to `NodeRouter` directly. */
export const NodeParts = Object as unknown as new (runtime: NodeRuntime) => NodeRuntime;
