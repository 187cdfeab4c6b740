import {
  type ReplicaSettings,
  replicaSettings,
  withLongerReplicaTimers,
} from '../core/cluster/replica/replica-settings.ts';
import { type PeerSettings, peerSettings, withLongerPeerTimers } from '../peers/peer-settings.ts';

/**
 * The variable by which a test makes a node wait longer before it gives up on a silent peer. With
 * 5, it waits five times as long. It is a variable, so that it reaches a node however it is
 * started.
 */
export const timerFactorVariable = 'CHASQUI_TEST_TIMER_FACTOR';

export interface FailureTimers {
  readonly peer: PeerSettings;
  readonly replica: ReplicaSettings;
}

/**
 * Returns the settings with which a node decides that a peer has failed. The timers never get
 * shorter. The limits that safety relies on, such as `cutOffMs`, are not among them.
 */
export function failureTimers(env: NodeJS.ProcessEnv): FailureTimers {
  const given = Number(env[timerFactorVariable]);
  const factor = Number.isInteger(given) && given > 1 ? given : 1;

  return {
    peer: withLongerPeerTimers(peerSettings, factor),
    replica: withLongerReplicaTimers(replicaSettings, factor),
  };
}
