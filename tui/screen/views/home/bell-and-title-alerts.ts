import { headlineOf, scopeText } from '../../../operations/diagnosis/current-incidents.ts';
import { readIncidents } from '../../diagnosis/poll-current-incidents.ts';
import { incidentStyle } from '../../diagnosis/verdict-style.ts';
import type { ScreenAction } from '../../page.ts';
import type { Screen } from '../../screen.ts';

/** A cause that returns within this time does not ring again. */
const quietMs = 5 * 60_000;

/**
 * The failures of this connection, each with the time at which it was last seen. Undefined until
 * the first response.
 */
const seenFailures = (): { seenAt?: Map<string, number> } => ({});

/** Puts the worst incident into the window's title, and rings the bell for a new failure. */
export function announceIncidents(screen: Screen): void {
  const { connection, terminal } = screen;
  const { value, error } = readIncidents(screen);
  const name = `chasqui ${connection.broker.contextName}`;
  const isLost = connection.totals().error !== undefined;
  const { incidents = [] } = value ?? {};
  const [worst] = incidents;
  const scope = worst && scopeText(worst);
  const trouble =
    worst && `${incidentStyle(worst).sign} ${headlineOf(worst)}${scope && ` (${scope})`}`;
  terminal.setTitle([isLost ? '✖ disconnected' : trouble, name].filter(Boolean).join(' - '));
  if ((value === undefined && error === undefined) || value?.isStandIn) {
    return;
  }
  const state = screen.keep(seenFailures);
  const now = Date.now();
  const causes = incidents.flatMap((incident) => incident.causes);
  const failures = isLost
    ? ['disconnected']
    : causes.filter(({ severity }) => severity === 'failure').map(({ id }) => id);
  const recent = new Map([...(state.seenAt ?? [])].filter(([, at]) => now - at < quietMs));
  if (screen.hasBell && state.seenAt !== undefined && failures.some((id) => !recent.has(id))) {
    terminal.ring();
  }
  for (const id of failures) {
    recent.set(id, now);
  }
  state.seenAt = recent;
}

/** The action that turns the bell on or off. */
export function bellAction(screen: Screen): ScreenAction {
  const run = (): void => {
    screen.hasBell = !screen.hasBell;
    screen.activity.report(
      'ok',
      screen.hasBell ? 'A new failure now rings the bell.' : 'The bell is off.',
    );
  };
  return {
    name: 'bell',
    label: screen.hasBell ? 'turn the bell off' : 'ring for failures',
    isInstant: true,
    run,
  };
}
