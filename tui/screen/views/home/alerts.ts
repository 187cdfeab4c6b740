import { readCauses, scopeText } from '../../diagnosis/causes.ts';
import { severityLooks } from '../../diagnosis/verdict.ts';
import type { Action } from '../../page.ts';
import type { Screen } from '../../screen.ts';

/** A cause that returns within this time does not ring again. */
const quietMs = 5 * 60_000;

/**
 * The red causes of this connection, each with the time at which it was last seen. Undefined until
 * the first answer.
 */
const redCauses = (): { seenAt?: Map<string, number> } => ({});

/** Puts the worst cause into the window's title, and rings the bell for a new red one. */
export function announceCauses(screen: Screen): void {
  const { connection, terminal } = screen;
  const { value, error } = readCauses(screen);
  const name = `chasqui ${connection.broker.contextName}`;
  const isLost = connection.totals().error !== undefined;
  const [worst] = value?.causes ?? [];
  const scope = worst && scopeText(worst);
  const trouble =
    worst && `${severityLooks[worst.severity].sign} ${worst.title}${scope && ` (${scope})`}`;
  terminal.setTitle([isLost ? '✖ disconnected' : trouble, name].filter(Boolean).join(' - '));
  if ((value === undefined && error === undefined) || value?.isStandIn) {
    return;
  }
  const state = screen.keep(redCauses);
  const now = Date.now();
  const red = isLost
    ? ['disconnected']
    : (value?.causes ?? []).filter(({ severity }) => severity === 'failure').map(({ id }) => id);
  const recent = new Map([...(state.seenAt ?? [])].filter(([, at]) => now - at < quietMs));
  if (screen.hasBell && state.seenAt !== undefined && red.some((id) => !recent.has(id))) {
    terminal.ring();
  }
  for (const id of red) {
    recent.set(id, now);
  }
  state.seenAt = recent;
}

/** The action that turns the bell on or off. */
export function bellAction(screen: Screen): Action {
  const run = (): void => {
    screen.hasBell = !screen.hasBell;
    screen.activity.tell(
      'ok',
      screen.hasBell ? 'A new red cause now rings the bell.' : 'The bell is off.',
    );
  };
  return {
    name: 'bell',
    label: screen.hasBell ? 'turn the bell off' : 'ring for red causes',
    isInstant: true,
    run,
  };
}
