import type { MqttClient } from '../../../client/client.ts';
import { clientFacts, downText, filtersText, stateOf } from '../../../commands/client/client-commands.ts';
import { describeError } from '../../../commands/print/describe-error.ts';
import { type Column, countText } from '../../lists/columns.ts';
import { List } from '../../lists/list.ts';
import { TextPane } from '../../lists/text-pane.ts';
import type { Action, Page } from '../../page.ts';
import { type VerbUse, verbAction } from '../../run-verb.ts';
import type { Screen, View } from '../../screen.ts';
import { type Box, splitColumns, splitRows } from '../../terminal/box.ts';
import { factLines } from '../../terminal/facts.ts';
import { span } from '../../terminal/line.ts';
import { formatAge } from '../../terminal/numbers.ts';

export const clientsView: View = { name: 'clients', tab: 'mqtt', open: clientsPage };

/** From this width on, the details are beside the list and not below it. */
const sideBySideWidth = 180;

function clientsPage(screen: Screen): Page {
  const details: TextPane = new TextPane(({ width }) => clientDetails(screen, list.selected, width));
  const list = clientList(screen, details);
  return {
    layout: (area) => {
      if (list.selected === undefined) return [[list, area]];
      const [first, second] =
        area.width >= sideBySideWidth
          ? splitColumns(area, area.width - 76)
          : splitRows(area, Math.floor(area.height / 2));
      return [
        [list, first],
        [details, second],
      ];
    },
    actions: () => clientActions(screen, list.selected),
    select: (name) => list.select(name),
  };
}

function countOf(title: string, field: 'inFlight' | 'waiting' | 'dropped'): Column<MqttClient> {
  return { title, align: 'right', text: (client) => countText(client[field]) };
}

const columns: readonly Column<MqttClient>[] = [
  { title: 'client', cut: 'middle', minWidth: 12, text: ({ client }) => client },
  { title: 'user', cut: 'end', minWidth: 6, text: ({ user }) => user },
  {
    title: 'state',
    text: (client) => `${client.connected ? '●' : '○'} ${stateOf(client)}`,
    token: ({ connected }) => (connected ? undefined : 'muted'),
  },
  { title: 'node', drop: 3, text: ({ node }) => node },
  { title: 'from', drop: 2, text: ({ from }) => from },
  countOf('in flight', 'inFlight'),
  countOf('waiting', 'waiting'),
  { ...countOf('dropped', 'dropped'), token: () => 'danger' },
  { title: 'filters', cut: 'end', drop: 1, text: filtersText },
];

function clientList(screen: Screen, details: TextPane): List<MqttClient> {
  let down: readonly string[] = [];
  return new List<MqttClient>(screen, {
    title: () => [span('MQTT clients', 'title'), span(down.length === 0 ? '' : `  ${downText(down)}`, 'warn')],
    noun: 'client',
    id: ({ name }) => name,
    copy: ({ client }) => [client, client],
    columns,
    window: async ({ search, at, limit }, call) => {
      const query = { search, limit, ...(typeof at === 'string' ? { part: at } : at) };
      const {
        clients,
        start = 0,
        total = 0,
        downNodes,
      } = await screen.client.clients.list(query, call).catch(explainOldNode);
      down = downNodes;
      return { items: clients, start, total };
    },
    onMove: () => {
      details.top = 0;
    },
    empty: () => [
      'No MQTT clients.',
      'A client is listed while it is connected or has a session. Only admins see the clients of other users.',
      '',
      "Try: mosquitto_sub -t 'home/#' -u USER -P PASSWORD",
    ],
    actions: (client) =>
      client ? [{ key: 'open', label: 'details', inFooter: true, run: () => screen.focus(details) }] : [],
  });
}

function explainOldNode(error: unknown): never {
  throw describeError(error).code === 'route_not_found'
    ? new Error('This node is too old for MQTT. Upgrade it.')
    : error;
}

function clientDetails(screen: Screen, listed: MqttClient | undefined, width: number): Box {
  if (listed === undefined) return { title: [], lines: [] };
  const { name, user, client } = listed;
  // Only the single client comes with the reasons that concern its filters.
  const { value = listed } = screen.read(`client ${name}`, (call) => screen.client.clients.info(user, client, call), {
    everyMs: 2_000,
    delayMs: 100,
  });
  const relativeTime = (instant: string): string => {
    const ms = Date.parse(instant) - screen.connection.now();
    return ms > 1_000 ? `in ${formatAge(ms)}` : `${formatAge(Math.max(0, -ms))} ago`;
  };
  return {
    title: [span(client, 'title'), span(`  of ${user}`, 'muted')],
    lines: factLines(clientFacts(value, relativeTime), width),
  };
}

function clientActions(screen: Screen, selected: MqttClient | undefined): Action[] {
  if (selected === undefined) return [];
  const { client, user, connected } = selected;
  const values = { client, user };
  const disconnect: VerbUse = { verb: 'client disconnect', label: 'disconnect', values };
  const remove: VerbUse = { verb: 'client rm', label: 'delete its session', values };
  const onKey = { key: 'delete', inFooter: true } as const;
  return connected
    ? [verbAction(screen, { ...disconnect, ...onKey, alternatives: [remove] }), verbAction(screen, remove)]
    : [verbAction(screen, { ...remove, ...onKey })];
}
