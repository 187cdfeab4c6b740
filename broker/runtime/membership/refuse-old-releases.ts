import { minFeatureLevel } from '../../../proto/log/feature-level.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import type { NodeInfo } from './node-description.ts';

/** Throws if a running node has a release before 0.9.0. Undefined stands for no response. */
export function refuseOldPeers(running: ReadonlyMap<string, NodeInfo | undefined>): void {
  for (const [node, info] of running) {
    if (info !== undefined && /^0\.[0-8]\./.test(info.version)) {
      throw new StorageError(
        'invalid',
        `${node} runs release ${info.version}, and this release joins only nodes of 0.9.0 or newer. Upgrade every node to 0.9.0 first. Or stop all nodes, and start them with this release.`,
      );
    }
  }
}

/** Throws if the operator has pinned a feature level at which this release does not serve. */
export function refuseLowPin(pin: number | undefined): void {
  if (pin !== undefined && pin < minFeatureLevel) {
    throw new StorageError(
      'invalid',
      `This release needs feature level ${minFeatureLevel}, but --max-feature-level or CHASQUI_NODE_MAX_FEATURE_LEVEL pins level ${pin}. Make a backup, and set the pin to ${minFeatureLevel} or remove it. Releases before 0.8.0 can then no longer open the data.`,
    );
  }
}
