import type { CommandContext } from '../command.ts';
import type { ServeSettings } from '../serve/node-options.ts';
import { keepRunning } from './keep-running.ts';
import { type ChildNode, startChild } from './start-child.ts';

export type KeptNode = Pick<ChildNode, 'address' | 'endReason' | 'stop' | 'release'>;

/** Starts a node as a child process and restarts it after a crash, because the screen needs it. */
export async function keepNode(settings: ServeSettings, { note, signal }: CommandContext): Promise<KeptNode> {
  const first = await startChild(settings, { signal });
  const { address } = first;
  const kept = keepRunning(first, {
    startAgain: (stopped) => startChild(atAddress(settings, address), { signal: stopped }),
    hasEnded: (why) => note(`The node has ended, and is started again: ${why}`),
    isGivenUp: (why) => note(`The node is not started again: ${why}`),
  });
  const release = () => {
    kept.leave();
    return kept.running.release();
  };
  return { address, endReason: () => kept.running.endReason(), stop: () => kept.stop(), release };
}

/** Replaces port 0 with the port of the first start, which the screen is connected to. */
function atAddress(settings: ServeSettings, address: string): ServeSettings {
  const [listen = '', ...others] = settings.listen;
  return others.length === 0 && new URL(listen).port === '0' ? { ...settings, listen: [address] } : settings;
}
