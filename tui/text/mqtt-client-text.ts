// Describes MQTT clients.
import type { MqttClient } from '../client/client.ts';
import { countText, type TimeText } from './number-text.ts';
import { safeText } from './safe-text.ts';

export const downNodesText = (nodes: readonly string[]): string =>
  `Down: ${nodes.join(', ')}. Clients there may be missing.`;

export const clientStateText = ({ connected }: MqttClient): string =>
  connected ? 'connected' : 'away';

/**
 * Formats an MQTT client's subscriptions in short: the first topic filter, and how many more there
 * are.
 */
export function filtersText({ filters: [first, ...others] }: MqttClient): string {
  return (first?.filter ?? '') + (others.length > 0 ? ` and ${others.length} more` : '');
}

function sessionText({ persistent, connected, expiresAt }: MqttClient, timeText: TimeText): string {
  if (!persistent) {
    return 'ends with the connection';
  }
  return connected
    ? 'persistent'
    : `persistent, ${expiresAt ? `expires ${timeText(expiresAt)}` : 'never expires'}`;
}

/**
 * Formats an MQTT client's details as label → lines, for both `client info` and the terminal UI.
 */
export function clientFacts(view: MqttClient, timeText: TimeText): Record<string, string[]> {
  const { connected, connectedAt, disconnectedAt, protocol, inFlight, waiting, dropped } = view;
  const facts = {
    connected: connectedAt && timeText(connectedAt),
    left: disconnectedAt && timeText(disconnectedAt),
    why: view.why,
    problems: view.problems.map(
      ({ at, count, text }) => `${text} (${countText(count, 'time')}, last ${timeText(at)})`,
    ),
    from: `${view.from}, to node ${view.node}`,
    protocol:
      protocol && `MQTT ${protocol} over ${view.transport}, keep alive ${view.keepAliveSeconds} s`,
    session: sessionText(view, timeText),
    will: view.will,
    traffic: connected && `${view.received} published, ${view.sent} delivered`,
    messages: `${inFlight} in flight, ${waiting} waiting, ${dropped} dropped`,
    filters: view.filters.map(({ filter, qos }) => `${filter} (QoS ${qos})`),
  };
  return Object.fromEntries(
    Object.entries(facts).map(([label, lines]) => [label, [lines || []].flat().map(safeText)]),
  );
}
