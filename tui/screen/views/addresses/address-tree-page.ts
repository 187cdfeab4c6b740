import { limits } from '../../../../proto/limits.ts';
import { topicOfName } from '../../../../proto/shared/text/topics/mqtt-names.ts';
import type { AddressesQuery, AddressPage, AddressRow } from '../../../client/client.ts';
import { shortDurationText, slowRateText, thousandsText } from '../../../text/number-text.ts';
import { incompleteText } from '../../../text/routing-text.ts';
import type { PollCall } from '../../data-poller.ts';
import { type ListColumn, plainTable, zeroSign } from '../../lists/draw-table.ts';
import { List, type RowsQuery } from '../../lists/list.ts';
import { TextPane } from '../../lists/text-pane.ts';
import { decodeActions } from '../../messages/decode-action.ts';
import { feedAction } from '../../messages/feed-page.ts';
import { historyLines } from '../../messages/message-history.ts';
import { withDecoding } from '../../messages/message-model.ts';
import { formatColumn } from '../../messages/payload-columns.ts';
import {
  isEncoded,
  linesShownAs,
  summaryLine,
  summaryOf,
} from '../../messages/payload-rendering.ts';
import { publishAction } from '../../messages/topic-browser.ts';
import type { Page, PlacedPane, ScreenAction } from '../../page.ts';
import { commandAction } from '../../run-command-form.ts';
import type { Screen } from '../../screen.ts';
import {
  type Area,
  type Box,
  type Size,
  splitColumns,
  splitRows,
} from '../../terminal/areas-and-borders.ts';
import { type Line, span } from '../../terminal/styled-line.ts';
import { truncateName } from '../../terminal/text-width.ts';
import { chartPane } from '../queues/chart-pane.ts';
import { explainRoutingAction } from '../topics/explain-routing.ts';
import { silenceText, valueLines, valuesOf } from './latest-payload-details.ts';
import { rhythmMessages } from './value-plots.ts';

/** A branch with more addresses starts closed. */
const openUpTo = 50;
/**
 * The most characters of the branches that the user has opened or closed. They must fit in a URL.
 */
const choicesLengthMax = 8_000;
/** The most rows of bytes in the details. A feed shows whole messages. */
const byteRowsMax = 256;

/** The number of addresses that a row stands for. Empty for a single address. */
const addressCountText = ({ addresses }: AddressRow): string =>
  addresses > 1 ? `${thousandsText(addresses)} addresses` : '';

const shownValues = (screen: Screen, row: AddressRow) =>
  valuesOf(row).map((value) => withDecoding(screen, value));

/** `earlier` has the rows of the response before. A value that has changed since then flashes. */
function columnsOf(screen: Screen, earlier: readonly AddressRow[] = []): ListColumn<AddressRow>[] {
  const { connection } = screen;
  const values = (row: AddressRow) => shownValues(screen, row);
  const before = (row: AddressRow) =>
    earlier.filter(({ address }) => address === row.address).flatMap(values)[0];
  const silence = (row: AddressRow) => silenceText(row, connection.now());
  const sign = ({ open }: AddressRow) => (open === undefined ? ' ' : open ? '▾' : '▹');
  return [
    {
      title: 'address',
      cut: 'middle',
      minWidth: 16,
      text: (row) => `${'  '.repeat(row.depth)}${sign(row)} ${row.name || '(empty level)'}`,
      token: (row) => (row.open === undefined ? undefined : 'accent'),
      spoken: ({ address }) => address,
    },
    {
      title: 'latest value',
      cut: 'end',
      minWidth: 12,
      text: (row) => values(row).slice(0, 1).map(summaryOf)[0] ?? addressCountText(row),
      line: (row, width) => {
        const [latest] = values(row);
        return latest
          ? summaryLine(latest, width, before(row))
          : [span(addressCountText(row), 'muted')];
      },
    },
    {
      ...formatColumn,
      text: (row) => formatColumn.text(values(row)[0]),
      token: (row) => formatColumn.token(values(row)[0]),
    },
    {
      title: 'age',
      align: 'right',
      minWidth: 4,
      text: ({ lastAt }) =>
        lastAt ? shortDurationText(connection.now() - Date.parse(lastAt)) : '',
    },
    {
      title: 'rate',
      align: 'right',
      minWidth: 6,
      text: (row) => silence(row) ?? (slowRateText(row.inPerSecond) || zeroSign),
      token: (row) => (silence(row) && 'warn') || undefined,
    },
    {
      title: 'retained',
      drop: 1,
      text: ({ retained }) => (retained ? 'yes' : ''),
      token: () => 'muted',
    },
  ];
}

function readRows(screen: Screen, query: AddressesQuery): readonly AddressRow[] {
  const fetch = async (call: PollCall, tries = 1): Promise<AddressPage> => {
    const page = await screen.client.topics.addresses(query, call);
    return page.total === 0 && page.incomplete === 'reading' && tries < 50
      ? fetch(call, tries + 1)
      : page;
  };
  return (
    screen.read(`addresses ${JSON.stringify(query)}`, fetch, { delayMs: 100 }).value?.rows ?? []
  );
}

/** Draws the first rows of a branch, without a cursor. */
export function addressTreeLines(
  screen: Screen,
  under: string,
  width: number,
  limit: number,
): Line[] {
  const rows = readRows(screen, { under, limit, openUpTo, values: rhythmMessages });
  return rows.length === 0 ? [] : plainTable(columnsOf(screen), rows, width);
}

/** The entries of `:` that go to an address with the typed text in it. */
export function addressCommands(screen: Screen, search: string): ScreenAction[] {
  const query = { search, limit: 10, values: rhythmMessages };
  const fetch = (call: PollCall) => screen.client.topics.addresses(query, call);
  const { value } = screen.read(`palette addresses ${search}`, fetch, { version: '', delayMs: 60 });
  return (value?.rows ?? []).map((row) => ({
    name: `address ${row.address}`,
    label: ['Go to this address', silenceText(row, screen.connection.now())]
      .filter(Boolean)
      .join(': '),
    run: () => screen.show('clients', `address ${row.address}`),
  }));
}

/** The addresses of all topics as a tree, with the values of the selected one. */
export class AddressTreePage implements Page {
  readonly list: List<AddressRow>;
  /** The node's last response. */
  response: AddressPage | undefined;
  readonly #screen: Screen;
  readonly #details = new TextPane((size) => this.#detailsBox(this.list.selected!, size));
  /** The branches that the user has opened (true) or closed, the latest last. */
  readonly #choices = new Map<string, boolean>();
  /** Whether the branches above the cursor open with the next request. */
  #opensBranches = false;
  /** Whether the details show the stored bytes of a decoded payload. */
  #showsBytes = false;
  #earlier: readonly AddressRow[] | undefined;

  constructor(screen: Screen, title: () => Line) {
    this.#screen = screen;
    this.list = new List(screen, {
      title: () => [
        ...title(),
        span(
          this.response?.incomplete ? ` ${incompleteText[this.response.incomplete]}` : '',
          'warn',
        ),
      ],
      noun: 'address',
      id: ({ address }) => address,
      columns: () => columnsOf(screen, this.#earlier),
      window: async ({ search, at, limit }, call) => {
        const query = {
          ...this.#shape(search, at),
          limit,
          values: rhythmMessages,
          ...(typeof at === 'string' ? { part: at } : at),
        };
        const response = await screen.client.topics.addresses(query, call);
        this.#earlier = this.response?.rows;
        this.response = response;
        return { ...response, items: response.rows };
      },
      onMove: () => {
        this.#details.top = 0;
      },
      empty: () => [
        this.response?.incomplete
          ? 'No addresses found so far.'
          : 'No addresses yet that you may read.',
        'An address is listed while its topic keeps a message for it, and you may read it.',
        '',
        'p  publish a message',
        'Tab  show the MQTT clients',
      ],
      actions: (row) => (row === undefined ? [] : this.#treeActions(row)),
    });
  }

  layout(area: Area): PlacedPane[] {
    if (this.list.selected === undefined) {
      return [[this.list, area]];
    }
    const [first, second] =
      area.width >= 160
        ? splitColumns(area, Math.floor(area.width * 0.6))
        : splitRows(
            area,
            Math.min(Math.max(5, this.response!.total + 3), Math.ceil(area.height * 0.55)),
          );
    // A branch has no values of its own, so it shows the chart of its topic.
    const { address, values } = this.list.selected;
    const chart = chartPane(this.#screen, { kind: 'topic', name: topicOfName(address) });
    return [
      [this.list, first],
      [values.length === 0 ? chart : this.#details, second],
    ];
  }

  actions(): ScreenAction[] {
    const screen = this.#screen;
    const { address = '', retained = false, open } = this.list.selected ?? {};
    const refusal = !retained && 'The selected address has no retained message.';
    const clear = { command: 'topic clear', label: 'clear retained', values: { address } } as const;
    return [
      ...this.#payloadActions(),
      publishAction(screen, address, {
        values: retained ? { retain: 'yes' } : {},
        focus: open === undefined ? 'payload' : 'address',
      }),
      {
        ...feedAction(screen, { filter: `${address}/#` }),
        refusal: address === '' && 'No address is selected.',
      },
      commandAction(screen, { ...clear, key: 'delete', inFooter: true, refusal }),
      explainRoutingAction(screen, address),
    ];
  }

  /** Selects an address, and opens the branches above it. */
  select(address: string): void {
    this.#opensBranches = true;
    this.list.search = '';
    this.list.select(address);
  }

  /** The actions that choose the format of the selected address, and that show its bytes. */
  #payloadActions(): ScreenAction[] {
    const { selected } = this.list;
    const latest = selected && shownValues(this.#screen, selected)[0];
    const actions = decodeActions(this.#screen, latest);
    if (latest === undefined || !isEncoded(latest)) {
      return actions;
    }

    const label = this.#showsBytes ? 'decoded' : 'bytes';
    const run = (): void => {
      this.#showsBytes = !this.#showsBytes;
    };
    return [...actions, { key: 'format', label, inFooter: true, run }];
  }

  #choose(address: string, isOpen: boolean): void {
    this.#choices.delete(address);
    this.#choices.set(address, isOpen);
    const length = () => encodeURIComponent([...this.#choices.keys()].join()).length;
    for (const oldest of this.#choices.keys()) {
      if (this.#choices.size > limits.pageLimitDefault || length() > choicesLengthMax) {
        this.#choices.delete(oldest);
      }
    }
  }

  /**
   * The query fields that say which rows the tree has. When a search ends, the branches above the
   * cursor open.
   */
  #shape(search: string, at: RowsQuery['at']) {
    const levels =
      this.#opensBranches && search === '' && typeof at === 'object' ? at.around.split('/') : [];
    for (let depth = 1; depth < levels.length; depth++) {
      this.#choose(levels.slice(0, depth).join('/'), true);
    }
    this.#opensBranches = search !== '';
    const chosen = (isOpen: boolean) =>
      [...this.#choices.keys()].filter((one) => this.#choices.get(one) === isOpen);
    return search === '' ? { openUpTo, open: chosen(true), closed: chosen(false) } : { search };
  }

  #treeActions({ address, open, depth, name }: AddressRow): ScreenAction[] {
    const choose = (isOpen: boolean) => () => {
      this.#choose(address, isOpen);
      this.list.search = '';
      this.list.select(address);
    };
    const toParent = () => this.list.select(address.slice(0, -name.length - 1));
    const toDetails = () => this.#screen.focus(this.#details);
    return [
      {
        key: 'open',
        label: open === undefined ? 'details' : 'open or close',
        run: open === undefined ? toDetails : choose(!open),
      },
      {
        key: 'right',
        label: 'open',
        inFooter: open === false,
        run: open === false ? choose(true) : () => open && this.list.move(1),
      },
      open
        ? { key: 'left', label: 'close', inFooter: true, run: choose(false) }
        : {
            key: 'left',
            label: 'go to the branch',
            refusal: depth === 0 && 'This is a top row.',
            run: toParent,
          },
    ];
  }

  #detailsBox(listed: AddressRow, { width, height }: Size): Box {
    const screen = this.#screen;
    const { address: under } = listed;
    const now = screen.connection.now();
    const silence = silenceText(listed, now);
    const title = [
      span(truncateName(under, width - (silence ? 28 : 12)), 'accent'),
      span(listed.retained ? '  retained' : '', 'muted'),
      span(silence ? `  ${silence}` : '', 'warn'),
    ];
    const rows = readRows(screen, { under, limit: 1, values: limits.addressValuesMax });
    const known = shownValues(
      screen,
      rows[0]?.address === under && rows[0].values.length > 0 ? rows[0] : listed,
    );
    const life = historyLines(screen, known[0]!, width, true);
    const lines =
      this.#showsBytes && isEncoded(known[0]!)
        ? linesShownAs(known[0]!, 'bytes', width).slice(0, byteRowsMax)
        : valueLines(known, { width, height: height - life.length }, now);
    return { title, lines: [...life, ...lines] };
  }
}
