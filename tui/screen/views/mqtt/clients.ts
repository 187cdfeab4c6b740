import type { MqttClient } from '../../../client/client.ts';
import { type ListWindow, windowOf } from '../../../operations/fetch-resource-overview.ts';
import {
  clientFacts,
  clientStateText,
  downNodesText,
  filtersText,
} from '../../../text/mqtt-client-text.ts';
import { relativeText, thousandsText } from '../../../text/number-text.ts';
import type { PollCall } from '../../data-poller.ts';
import { isPartOfCommand } from '../../dialogs/palette-commands.ts';
import { countCell, type ListColumn } from '../../lists/draw-table.ts';
import { List, type ListSpec } from '../../lists/list.ts';
import { detailsPage } from '../../lists/list-with-details-page.ts';
import { type Page, type Pane, type ScreenAction, withSpareRows } from '../../page.ts';
import { type CommandUse, commandAction } from '../../run-command-form.ts';
import type { Screen, ScreenView } from '../../screen.ts';
import { clickable, type Line, span } from '../../terminal/styled-line.ts';
import { AddressTreePage, addressCommands } from '../addresses/address-tree-page.ts';

export const clientsView: ScreenView = {
  name: 'clients',
  tab: 'mqtt',
  open: mqttPage,
  commands: (screen, typed) => {
    const search = typed.replace(/^(address|client) +/, '');
    // A search makes the node read the addresses of all topics, so the name of a command starts
    // none.
    if (!/^\S{3,200}$/.test(search) || isPartOfCommand(typed)) {
      return [];
    }
    return [...addressCommands(screen, search), ...clientCommands(screen, search)];
  },
};

/** The entries of `:` that go to an MQTT client with the typed text in its name. */
function clientCommands(screen: Screen, search: string): ScreenAction[] {
  const fetch = (call: PollCall) =>
    screen.client.clients.list({ search, limit: 10, part: 'first' }, call);
  const { value } = screen.read(`palette clients ${search}`, fetch, { version: '', delayMs: 60 });
  return (value?.clients ?? []).map((client) => ({
    name: `client ${client.name}`,
    label: `Go to this MQTT client: ${clientStateText(client)}`,
    run: () => screen.show('clients', client.name),
  }));
}

/**
 * Two tabs: the address tree and the clients. A short tree leaves its spare rows to the clients.
 */
function mqttPage(screen: Screen): Page {
  let tab: 'addresses' | 'clients' = 'addresses';
  /** The client that another view has led to. It keeps a row even if the broker lists none. */
  let wanted: string | undefined;
  const show = (chosen: typeof tab) => () => {
    tab = chosen;
  };
  const tabs = (open: typeof tab) => (): Line =>
    (['addresses', 'clients'] as const).flatMap((each) => {
      const text =
        each === 'addresses' && each === open && tree.response
          ? `${each} ${thousandsText(tree.response.addresses)}`
          : each;
      return clickable(
        [each === open ? span(`[${text}]`, 'title') : span(` ${text} `, 'muted')],
        show(each),
      );
    });
  const tree: AddressTreePage = new AddressTreePage(screen, tabs('addresses'));
  const list = clientList(screen, tabs('clients'), () => wanted);
  const clients = detailsPage(screen, { list, details: clientDetails, actions: clientActions });
  const title = () => [span('MQTT clients', 'title'), span('  Tab opens them', 'muted')];
  const glance = new List(screen, { ...clientList(screen, title), columns: glanceColumns });
  return {
    layout: (area) => {
      if (tab === 'clients') {
        return clients.layout(area);
      }
      const [first, ...others] = tree.layout(area);
      const needed = Math.max(10, (tree.response?.total ?? 0) + 3);
      const pane: Pane = { draw: (size) => glance.draw(size, false) };
      return [...withSpareRows([first!], needed, pane, 6), ...others];
    },
    actions: () => {
      const other = tab === 'clients' ? 'addresses' : 'clients';
      return [
        { key: 'nextPane', label: other, inFooter: true, isInstant: true, run: show(other) },
        ...(tab === 'clients' ? clients : tree).actions!(),
      ];
    },
    onShow: () => {
      wanted = undefined;
    },
    select: (name) => {
      // The name of a client starts with a user's name, which has no space.
      const [, address] = /^address (.+)/s.exec(name) ?? [];
      tab = address === undefined ? 'clients' : 'addresses';
      if (address === undefined) {
        wanted = name;
        clients.select!(name);
      } else {
        tree.select(address);
      }
    },
  };
}

function countOf(
  title: string,
  field: 'inFlight' | 'waiting' | 'dropped' | 'received' | 'sent',
): ListColumn<MqttClient> {
  return { title, align: 'right', text: (client) => countCell(client[field] ?? 0) };
}

const columns: readonly ListColumn<MqttClient>[] = [
  { title: 'client', cut: 'middle', minWidth: 12, text: ({ client }) => client },
  { title: 'user', cut: 'end', minWidth: 6, text: ({ user }) => user },
  {
    title: 'state',
    text: (client) =>
      `${client.connected ? '●' : '○'} ${isGone(client) ? 'gone' : clientStateText(client)}`,
    token: ({ connected }) => (connected ? undefined : 'muted'),
  },
  { title: 'node', drop: 3, text: ({ node }) => node },
  { title: 'from', drop: 2, text: ({ from }) => from },
  countOf('in flight', 'inFlight'),
  countOf('waiting', 'waiting'),
  { ...countOf('dropped', 'dropped'), token: () => 'danger' },
  { title: 'filters', cut: 'end', drop: 1, text: filtersText },
];

const glanceColumns = [
  columns[0]!,
  countOf('published', 'received'),
  countOf('delivered', 'sent'),
  columns.at(-1)!,
];

/** Whether a row stands for a client that has neither a connection nor a session. */
const isGone = ({ node }: MqttClient): boolean => node === '';

/**
 * Adds a row for a client that the broker does not list, if its position is in this window. The
 * cursor would otherwise land on another device.
 */
function withClient(window: ListWindow<MqttClient>, name: string): ListWindow<MqttClient> {
  const { items, start, total } = window;
  const position = items.findLastIndex((one) => one.name < name) + 1;
  const isOutside =
    (position === 0 && start > 0) || (position === items.length && start + position < total);
  if (isOutside || items[position]?.name === name) {
    return window;
  }

  const slash = name.indexOf('/');
  const gone: MqttClient = {
    name,
    user: name.slice(0, slash),
    client: name.slice(slash + 1),
    connected: false,
    persistent: false,
    node: '',
    from: '',
    filters: [],
    inFlight: 0,
    waiting: 0,
    dropped: 0,
    problems: [],
    why: ['It is not connected, and has no stored session.'],
  };
  return { ...window, items: items.toSpliced(position, 0, gone), total: total + 1 };
}

function clientList(
  screen: Screen,
  title: () => Line,
  wanted?: () => string | undefined,
): ListSpec<MqttClient> {
  let down: readonly string[] = [];
  return {
    title: () => [...title(), span(down.length === 0 ? '' : `  ${downNodesText(down)}`, 'warn')],
    noun: 'client',
    id: ({ name }) => name,
    copy: ({ client }) => [client, client],
    columns,
    window: async ({ search, at, limit }, call) => {
      const query = { search, limit, ...(typeof at === 'string' ? { part: at } : at) };
      const page = await screen.client.clients.list(query, call);
      down = page.downNodes;

      const window = windowOf(page.clients, page);
      const name = wanted?.();
      return name === undefined || search !== '' ? window : withClient(window, name);
    },
    empty: () => [
      'No MQTT clients.',
      'A client is listed while it is connected or has a session. Only admins see the clients of other users.',
      '',
      "Try: mosquitto_sub -t 'home/#' -u USER -P PASSWORD",
    ],
  };
}

function clientDetails(screen: Screen, listed: MqttClient) {
  const { name, user, client, why } = listed;
  const title = [span(client || '(no id)', 'title'), span(`  of ${user}`, 'muted')];
  if (isGone(listed)) {
    return { title, facts: { why } };
  }

  // Only the single client comes with the reasons that concern its filters.
  const { value = listed } = screen.read(
    `client ${name}`,
    (call) => screen.client.clients.info(user, client, call),
    {
      everyMs: 2_000,
      delayMs: 100,
    },
  );
  return {
    title,
    facts: clientFacts(value, (instant) => relativeText(instant, screen.connection.now())),
  };
}

function clientActions(screen: Screen, selected: MqttClient | undefined): ScreenAction[] {
  if (selected === undefined || isGone(selected)) {
    return [];
  }
  const { client, user, connected } = selected;
  const values = { client, user };
  const disconnect: CommandUse = { command: 'client disconnect', label: 'disconnect', values };
  const remove: CommandUse = { command: 'client rm', label: 'delete its session', values };
  const onKey = { key: 'delete', inFooter: true } as const;
  return connected
    ? [
        commandAction(screen, { ...disconnect, ...onKey, alternatives: [remove] }),
        commandAction(screen, remove),
      ]
    : [commandAction(screen, { ...remove, ...onKey })];
}
