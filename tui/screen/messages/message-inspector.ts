import { deliveryOptions } from '../../../proto/options.ts';
import { prettyJson } from '../../../proto/shared/text/json/json-format.ts';
import { optionSummary } from '../../text/format-option-values.ts';
import { bytesText } from '../../text/number-text.ts';
import { exportActions } from '../dialogs/clipboard-save-pipe-actions.ts';
import type { List } from '../lists/list.ts';
import { type LazyLines, TextPane } from '../lists/text-pane.ts';
import { type Pane, placePanes, type ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Box, type Size, splitColumns } from '../terminal/areas-and-borders.ts';
import { factLines } from '../terminal/labelled-values.ts';
import { type Line, span } from '../terminal/styled-line.ts';
import { decodeActions } from './decode-action.ts';
import { historyLines } from './message-history.ts';
import { deletedRefusal, keyOrderText, type ShownMessage } from './message-model.ts';
import {
  contentOf,
  formatsOf,
  jsonOf,
  labelLines,
  linesShownAs,
  shownFormatsOf,
} from './payload-rendering.ts';

/**
 * Builds the actions on some messages of a list. An action that may have removed them calls
 * `onDone`.
 */
export type MessageActions = (
  messages: readonly ShownMessage[],
  onDone?: () => void,
) => readonly ScreenAction[];

/** The actions that copy, save, page and pipe a payload. */
export function payloadActions(screen: Screen, message: ShownMessage): ScreenAction[] {
  const { id, bytes } = message;
  const actions = exportActions(screen, {
    name: id,
    fileName: `message-${id}.${{ JSON: 'json', 'JSON from base64': 'txt', text: 'txt', bytes: 'bin' }[formatsOf(message)[0]]}`,
    bytes: () => bytes,
    readable: () => {
      const content = contentOf(message);
      const json = jsonOf(content);
      return json === undefined ? content.bytes : Buffer.from(`${prettyJson(json.toString())}\n`);
    },
  });
  const refusal = deletedRefusal(message);
  return refusal ? actions.map((action) => ({ ...action, refusal })) : actions;
}

/** The lines above a payload: the message's history, then its key, headers and other facts. */
export function messageHeadLines(
  screen: Screen,
  message: ShownMessage,
  width: number,
  format = shownFormatsOf(message)[0],
): Line[] {
  const { address, key, headers = {}, contentType, bytes, retain } = message;
  const shown = format === 'decoded' ? format : `as ${format}`;
  const facts = {
    Address: retain ? `${address} (retained)` : address,
    Key: key,
    Dedup: message.dedupId || undefined,
    Order: keyOrderText(message) || undefined,
    Options: optionSummary(deliveryOptions, { ...message }) || undefined,
    Headers: Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
    Payload: message.payloadDeleted
      ? 'deleted, and so are the headers'
      : `${contentType}, ${bytesText(bytes.length)}, shown ${shown}`,
  };
  return [...historyLines(screen, message, width), [], ...factLines(facts, width), []];
}

/** Opens the selected message of a list in full. A wide screen keeps the list beside it. */
export function openInspector(
  screen: Screen,
  list: List<ShownMessage>,
  actions: MessageActions,
  drawList: Pane['draw'],
): void {
  const inspector = new Inspector(screen, list, actions);
  screen.open({
    layout: (area) => {
      if (area.width < 160) {
        return [[inspector, area]];
      }
      return placePanes(
        [{ draw: drawList }, inspector],
        splitColumns(area, Math.floor(0.4 * area.width)),
      );
    },
  });
}

/**
 * Shows a message's history, headers and payload. If the user's action removes the message from its
 * list, the next one is shown. If anything else removes it, it stays readable and its actions are
 * refused.
 */
class Inspector implements Pane {
  readonly #screen: Screen;
  readonly #list: List<ShownMessage>;
  readonly #actions: MessageActions;
  readonly #text = new TextPane((size) => this.#content(size));
  #message: ShownMessage;
  #mayAdvance = false;
  #formatIndex = 0;
  #payload: { readonly key: string; readonly lines: LazyLines } | undefined;

  constructor(screen: Screen, list: List<ShownMessage>, actions: MessageActions) {
    this.#screen = screen;
    this.#list = list;
    this.#actions = actions;
    this.#message = list.selected!;
  }

  get marks() {
    return this.#list.marks;
  }

  isLoading(): boolean {
    return this.#list.isLoading();
  }

  draw(size: Size): Box {
    this.#followList();
    return this.#text.draw(size);
  }

  actions(): ScreenAction[] {
    this.#followList();
    const list = this.#list;
    const isGone = this.#isGone;
    const gone = isGone && {
      refusal: `${this.#message.id} is no longer in this list. Esc goes back.`,
    };
    const advance = (): void => {
      this.#mayAdvance = true;
    };
    const stepAction = (key: 'next' | 'previous', by: number): ScreenAction => ({
      key,
      label: key,
      inFooter: key === 'next',
      refusal:
        list.rows[list.rows.indexOf(list.selected!) + by] === undefined &&
        `There is no ${key} message.`,
      run: () => {
        list.move(by);
        this.#show(list.selected!);
      },
    });
    return [
      ...this.#actions([this.#message], advance).map((action) => ({ ...action, ...gone })),
      // When a message goes, the list's cursor is already on the next one.
      stepAction('next', isGone ? 0 : 1),
      stepAction('previous', -1),
      ...decodeActions(this.#screen, this.#message),
      { key: 'format', label: 'format', inFooter: true, run: () => this.#formatIndex++ },
      ...payloadActions(this.#screen, this.#message),
      ...this.#text.actions(),
    ];
  }

  get #isGone(): boolean {
    return !this.#list.rows.some(({ id }) => id === this.#message.id);
  }

  #followList(): void {
    if (this.isLoading()) {
      return;
    }
    const next = this.#list.selected;
    // The list may have changed to another tab. A repeated key must not reach a message there.
    const advances = this.#mayAdvance && next?.state === this.#message.state;
    if (next !== undefined && (advances || !this.#isGone)) {
      this.#show(next);
    }
    this.#mayAdvance = false;
  }

  #show(message: ShownMessage): void {
    if (message.id !== this.#message.id) {
      this.#text.top = 0;
    }
    this.#message = message;
  }

  #content({ width }: Size) {
    const { id, decodings: decodingCache } = this.#message;
    const formats = shownFormatsOf(this.#message);
    const format = formats[this.#formatIndex % formats.length]!;
    const drawn = `${id} ${format} ${width} ${decodingCache?.version}`;
    if (this.#payload?.key !== drawn) {
      this.#payload = { key: drawn, lines: linesShownAs(this.#message, format, width) };
    }
    const payload = this.#payload.lines;
    const head = messageHeadLines(this.#screen, this.#message, width, format);
    if (format === formats[0]) {
      head.push(...labelLines(this.#message, width));
    }
    const lines: LazyLines = {
      length: head.length + payload.length,
      slice: (from, to) => [
        ...head.slice(from, to),
        ...payload.slice(Math.max(0, from - head.length), to - head.length),
      ],
    };
    return {
      title: [
        span(`Message ${id}`, 'title'),
        span(this.#isGone ? '  no longer in the list' : '', 'warn'),
      ],
      lines,
    };
  }
}
