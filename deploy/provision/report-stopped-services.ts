// Tells the operator which services are stopped when a signal ends the script.
import { closeConnections } from './ssh-connection-sharing.ts';

export const interruptingSignals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

type Named = { readonly name: string };

/** Service → the names of the servers on which it is stopped, or may be. */
const stopped = new Map<string, Set<string>>();

export function recordStopped({ name }: Named, service: string): void {
  stopped.set(service, (stopped.get(service) ?? new Set<string>()).add(name));
}

export function recordStarted({ name }: Named, service: string): void {
  stopped.get(service)?.delete(name);
}

export function stoppedText(): string {
  const services = [...stopped].filter(([, names]) => names.size > 0);
  const parts = services.map(([service, names]) => `${service} on ${[...names].sort().join(', ')}`);
  return parts.length === 0
    ? 'This run has left nothing stopped.'
    : `Stopped: ${parts.join('; ')}.`;
}

/** Makes Ctrl-C and the other signals print what is stopped, before they end the process. */
export function reportInterruption(): void {
  for (const signal of interruptingSignals) {
    process.once(signal, () => {
      console.error(`\nInterrupted. ${stoppedText()} Run this command again to finish it.`);
      closeConnections();
      process.kill(process.pid, signal);
    });
  }
}
