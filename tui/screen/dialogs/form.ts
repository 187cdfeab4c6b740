import { type CommandField, FieldError, type FormValues } from '../../commands/command-form.ts';
import { bytesText } from '../../text/number-text.ts';
import { isJson } from '../../text/payload-text.ts';
import { addConnectionFlags } from '../../text/suggested-commands.ts';
import { errorText } from '../broker-connection.ts';
import type { PollResult } from '../data-poller.ts';
import type { Page, Pane, ScreenAction } from '../page.ts';
import type { Screen } from '../screen.ts';
import { type Area, type Box, centered, clamp, type Size } from '../terminal/areas-and-borders.ts';
import { editInEditor } from '../terminal/external-programs.ts';
import {
  clickable,
  fitLine,
  type Line,
  lineWidth,
  paragraph,
  span,
} from '../terminal/styled-line.ts';
import {
  editField,
  fieldLine,
  fieldLines,
  oneLine,
  proposedField,
  type TextEdit,
  type TextField,
  textFieldOf,
} from '../terminal/text-field.ts';
import { fitText, truncateName, wrapText } from '../terminal/text-width.ts';
import type { PayloadHistoryCursor } from './payload-history.ts';
import { questionArea, questionWidth } from './question-dialog.ts';

export interface FormField extends CommandField {
  /** Returns a fixed text that is shown before the typed text, and cannot be edited. */
  prefix?(typed: string): string;
}

export interface FormSpec {
  readonly title: string;
  /** A paragraph above the fields. */
  readonly text?: string | undefined;
  readonly fields: readonly FormField[];
  /** Start values that replace the fields' defaults. */
  readonly values?: FormValues;
  /** The field in which the cursor starts. */
  readonly focus?: string | undefined;
  /** An error about the start values. */
  readonly error?: string | undefined;
  /** Whether text that is left with Esc comes back when the same form is opened again. */
  readonly keepsDraft?: boolean;
  /** The earlier texts of the field `payload`. */
  readonly recall?: PayloadHistoryCursor | undefined;
  /** Returns the shell command for these values. It may throw while they are incomplete. */
  command?(values: FormValues): string;
  /** Reads a text of two lines that says what these values would do. */
  readonly preview?: ((values: FormValues) => PollResult<string>) | undefined;
  /**
   * Does the work. If it throws, the form stays open and shows the error. A `FieldError` also moves
   * the cursor.
   */
  submit(values: FormValues, signal: AbortSignal): unknown;
}

/** A field for a form that no command defines. */
export function formField(
  name: string,
  label: string,
  hint: string,
  more: Partial<CommandField> = {},
): CommandField {
  return { name, label, hint, kind: 'text', initial: '', required: true, rare: false, ...more };
}

export function openForm(screen: Screen, spec: FormSpec): Page {
  const form = new Form(screen, spec);
  const page: Page = {
    isDialog: true,
    layout: (area) => [[form, form.areaIn(area)]],
    hasUnsentText: () => form.isChanged,
  };
  screen.open(page);
  return page;
}

const takesLines = ({ kind }: CommandField) => kind === 'multiline' || kind === 'lines';

const drafts = () => new Map<string, FormValues>();
const draftsMax = 20;
const formWidth = 76;
/** The rows below the fields: a blank one, and two for the hint or the error. */
const hintRows = 3;

/**
 * The form model: labels in a column, one hint for the current field, and rare fields behind
 * "more".
 */
class Form implements Pane {
  readonly #screen: Screen;
  readonly #spec: FormSpec;
  /** The common fields, then the rare ones. */
  readonly #fields: readonly FormField[];
  readonly #texts = new Map<string, TextField>();
  /** The number of visible fields. Moving past them shows the rest. */
  #shown: number;
  readonly #rare: readonly CommandField[];
  #index = 0;
  #error: string | undefined;

  constructor(screen: Screen, spec: FormSpec) {
    this.#screen = screen;
    this.#spec = spec;
    this.#error = spec.error;
    const draft = screen.keep(drafts).get(this.#draftKey);
    for (const field of spec.fields) {
      const value = draft?.[field.name] ?? this.#initial(field);
      this.#texts.set(
        field.name,
        field.kind === 'multiline' || value.includes('\n') || value.endsWith('/')
          ? textFieldOf(value)
          : proposedField(value),
      );
    }
    const common = spec.fields.filter(
      (field) => !field.rare || this.#text(field).value !== field.initial,
    );
    this.#rare = spec.fields.filter((field) => !common.includes(field));
    this.#fields = [...common, ...this.#rare];
    this.#shown = common.length;
    this.#goTo(
      Math.max(
        0,
        this.#fields.findIndex(({ name }) => name === spec.focus),
      ),
    );
  }

  get isChanged(): boolean {
    return this.#fields.some((field) => this.#text(field).value !== this.#initial(field));
  }

  areaIn(area: Area): Area {
    const isQuestion = this.#spec.text !== undefined;
    const width = Math.min(isQuestion ? questionWidth : formWidth, area.width);
    const rows = [
      this.#intro(width - 2),
      ...this.#fieldRows(width - 2),
      this.#preview(width - 2),
    ].flat().length;
    const positionIn = isQuestion ? questionArea : centered;
    return positionIn(area, {
      width,
      height: rows + Math.max(hintRows, this.#hint(width - 2).length) + 2,
    });
  }

  draw({ width, height }: Size): Box {
    const hint = this.#hint(width);
    const preview = this.#preview(width);
    const freeRows = height - Math.max(hintRows, hint.length) - preview.length;

    // The fields scroll below the text, which gives way only to the current field.
    const fields = this.#fieldRows(width);
    const intro = this.#intro(width);
    const text = intro.slice(
      Math.max(0, intro.length + (fields[this.#index]?.length ?? 0) - freeRows),
    );
    const fieldRows = freeRows - text.length;
    const top = Math.max(0, fields.slice(0, this.#index + 1).flat().length - fieldRows);

    return {
      title: [span(this.#spec.title, 'title')],
      foot: [span(this.#command(), 'muted')],
      lines: [...text, ...fields.flat().slice(top, top + fieldRows), ...preview, ...hint],
    };
  }

  edit(edit: TextEdit): void {
    const field = this.#field;
    const text = this.#text(field);
    this.#error = undefined;
    if (field.kind === 'choice') {
      this.#texts.set(field.name, textFieldOf(choose(field.choices ?? [], text.value, edit)));
    } else {
      this.#texts.set(field.name, editField(text, takesLines(field) ? edit : oneLine(edit)));
    }
  }

  actions(): ScreenAction[] {
    const { length } = this.#fields;
    const multiline: ScreenAction[] = [
      {
        key: 'newLine',
        label: 'new line',
        inFooter: true,
        run: () => this.#breakLine(),
      },
      { key: 'editor', label: 'editor', inFooter: true, run: () => this.#useEditor() },
    ];
    return [
      { key: 'open', label: 'confirm', inFooter: true, run: (signal) => this.#confirm(signal) },
      {
        key: 'nextPane',
        label: 'next field',
        inFooter: length > 1,
        run: () => this.#goTo((this.#index + 1) % length),
      },
      {
        key: 'previousPane',
        label: 'previous field',
        run: () => this.#goTo((this.#index || this.#shown) - 1),
      },
      { key: 'down', label: 'down', run: () => this.#step('line-down', 1) },
      { key: 'up', label: 'up', run: () => this.#step('line-up', -1) },
      ...this.#recallActions(),
      ...(takesLines(this.#field) ? multiline : []),
      { key: 'back', label: 'cancel', inFooter: true, run: () => this.#cancel() },
    ];
  }

  #recallActions(): ScreenAction[] {
    const { recall } = this.#spec;
    if (recall === undefined) {
      return [];
    }

    const move = (by: number) => (): void => {
      this.#goTo(this.#fields.findIndex(({ name }) => name === 'payload'));
      const recalled = recall.move(by, this.#text(this.#field).value);
      this.#texts.set('payload', textFieldOf(recalled));
      this.#error = undefined;
    };
    return [
      {
        key: 'earlierPayload',
        label: 'earlier',
        inFooter: true,
        refusal: !recall.canMove(1) && 'There is no earlier payload of this login.',
        run: move(1),
      },
      {
        key: 'laterPayload',
        label: 'later',
        inFooter: true,
        refusal: !recall.canMove(-1) && 'There is no later payload.',
        run: move(-1),
      },
    ];
  }

  get #field(): CommandField {
    return this.#fields[this.#index]!;
  }

  get #values(): FormValues {
    return Object.fromEntries([...this.#texts].map(([name, { value }]) => [name, value]));
  }

  get #draftKey(): string {
    return JSON.stringify([this.#spec.title, this.#spec.values]);
  }

  #initial({ name, initial }: CommandField): string {
    return this.#spec.values?.[name] ?? initial;
  }

  #text({ name }: CommandField): TextField {
    return this.#texts.get(name)!;
  }

  #goTo(index: number): void {
    this.#index = clamp(index, 0, this.#fields.length - 1);
    if (this.#index >= this.#shown) {
      this.#shown = this.#fields.length;
    }
  }

  /** Moves to the next line of the field, or to the next field if there is no such line. */
  #step(by: 'line-up' | 'line-down', fields: number): void {
    const text = this.#text(this.#field);
    if (editField(text, { kind: 'move', by }).cursor === text.cursor) {
      this.#goTo(this.#index + fields);
    } else {
      this.edit({ kind: 'move', by });
    }
  }

  #breakLine(): void {
    // A proposed text stays as the first line.
    const { value, cursor } = this.#text(this.#field);
    this.#texts.set(this.#field.name, { value, cursor });
    this.edit({ kind: 'insert', text: '\n' });
  }

  async #useEditor(): Promise<void> {
    const field = this.#field;
    this.#texts.set(
      field.name,
      textFieldOf(await editInEditor(this.#screen.terminal, this.#text(field).value)),
    );
  }

  /** Moves on to a required field that is still empty. If none follows, submits the form. */
  async #confirm(signal: AbortSignal): Promise<boolean> {
    const next = this.#fields.findIndex(
      (field, index) => index >= this.#index && field.required && !this.#text(field).value.trim(),
    );
    if (next <= this.#index) {
      return await this.#submit(signal);
    }

    this.#error = undefined;
    this.#goTo(next);
    return true;
  }

  /** Returns false after an error, which drops the keys that were typed ahead. */
  async #submit(signal: AbortSignal): Promise<boolean> {
    const { page } = this.#screen;
    try {
      await this.#spec.submit(this.#values, signal);
      this.#screen.keep(drafts).delete(this.#draftKey);
      this.#screen.close(page);
      return true;
    } catch (error) {
      const index =
        error instanceof FieldError
          ? this.#fields.findIndex(({ name }) => name === error.field)
          : -1;
      if (index >= 0) {
        this.#goTo(index);
      }
      this.#error = addConnectionFlags(errorText(error), this.#screen.connection.target);
      return false;
    }
  }

  #cancel(): void {
    const kept = this.#screen.keep(drafts);
    if (this.#spec.keepsDraft) {
      kept.set(this.#draftKey, this.#values);
    }
    if (kept.size > draftsMax) {
      kept.delete(kept.keys().next().value!);
    }
    this.#screen.close();
  }

  #command(): string {
    try {
      return this.#spec.command?.(this.#values).slice(0, 2 * formWidth) ?? '';
    } catch {
      return '';
    }
  }

  #intro(width: number): Line[] {
    return this.#spec.text === undefined ? [] : [...paragraph(this.#spec.text, width), []];
  }

  #preview(width: number): Line[] {
    if (this.#spec.preview === undefined) {
      return [];
    }
    const { value, error } = this.#spec.preview(this.#values);
    const lines = error
      ? paragraph(errorText(error), width, 'warn')
      : paragraph(value ?? '…', width, 'accent');
    return [[], lines[0] ?? [], lines[1] ?? []];
  }

  #hint(width: number): Line[] {
    const { kind, name, choiceHints } = this.#field;
    const { value } = this.#text(this.#field);
    const hint =
      name === 'payload' && value !== ''
        ? payloadHint(value)
        : (choiceHints?.[value] ?? this.#field.hint);
    if (this.#error !== undefined) {
      return [[], ...paragraph(`✖ ${this.#error}`, width, 'danger').slice(0, 5)];
    }
    return [
      [],
      ...paragraph(kind === 'choice' ? `${hint} (← → choose)` : hint, width, 'muted').slice(0, 2),
    ];
  }

  /**
   * The lines of each visible field, then the line for "more". Each group of rare fields has a
   * heading.
   */
  #fieldRows(width: number): Line[][] {
    const labelWidth = Math.max(4, ...this.#fields.map(({ label }) => label.length));
    const rows = (index: number, label: string, lines: readonly Line[]): Line[] => {
      const isCurrent = index === this.#index;
      const bar = isCurrent ? span('┃ ', 'accent') : span('│ ', 'border');
      const start = (row: number) =>
        span(` ${fitText(row === 0 ? label : '', labelWidth)} `, isCurrent ? 'title' : undefined);
      return lines.map((line, row) =>
        clickable(fitLine([start(row), bar, ...line], width), () => this.#goTo(index)),
      );
    };
    const blocks = this.#fields.slice(0, this.#shown).map((field, index) => {
      const isFirst =
        field.group && field === this.#rare.find(({ group }) => group === field.group);
      const heading = isFirst
        ? [[span(` ── ${field.group} `.padEnd(width - 1, '─'), 'muted')]]
        : [];
      const lines = valueLines(
        field,
        this.#text(field),
        width - labelWidth - 5,
        index === this.#index,
      );
      return [...heading, ...rows(index, field.label, lines)];
    });
    const hidden = [
      ...new Set(
        this.#fields.slice(this.#shown).map(({ label, group = label }) => group.toLowerCase()),
      ),
    ];
    return hidden.length === 0
      ? blocks
      : [...blocks, rows(this.#shown, 'more', [[span(`↓ ${hidden.join(', ')}`, 'muted')]])];
  }
}

function payloadHint(text: string): string {
  const size = bytesText(Buffer.byteLength(text));
  if (isJson(text)) {
    return `JSON, ${size}`;
  }
  return /^\s*[{[]/.test(text) ? `Not valid JSON, ${size}` : `Text, ${size}`;
}

function valueLines(
  { kind, name, choices = [], prefix }: FormField,
  text: TextField,
  width: number,
  isCurrent: boolean,
): Line[] {
  if (kind === 'choice') {
    const all = choices.map((each) =>
      each === text.value ? span(`● ${each}  `, 'title') : span(`○ ${each}  `, 'muted'),
    );
    return [lineWidth(all) <= width + 2 ? all : [span(`← ${text.value} →`, 'title')]];
  }
  const row = (shown: TextField, hasCursor: boolean): Line => {
    const fixed = prefix
      ? [span(truncateName(prefix(shown.value), Math.floor(width / 2)), 'muted')]
      : [];
    const typed = hasCursor ? fieldLine(shown, width - lineWidth(fixed)) : [span(shown.value)];
    return [...fixed, ...typed];
  };
  if (kind === 'lines') {
    return listRows(text, isCurrent, row);
  }
  if (kind !== 'multiline') {
    const shown = kind === 'secret' ? { ...text, value: '•'.repeat(text.value.length) } : text;
    return [row(shown, isCurrent)];
  }
  const start = wrapText(text.value.slice(0, 8 * width), width - 1).map((row) => [span(row.text)]);
  const height = name === 'payload' ? clamp(start.length, 4, 7) : Math.min(start.length, 3);
  const lines = isCurrent ? fieldLines(text, width, height) : start;
  return Array.from({ length: height }, (_, row) => lines[row] ?? []);
}

/** The most values that a field of the kind `lines` shows at once. */
const listRowsMax = 4;

/** Draws each line of a text in a row. A long list scrolls, and says which lines it shows. */
function listRows(
  text: TextField,
  isCurrent: boolean,
  row: (line: TextField, hasCursor: boolean) => Line,
): Line[] {
  const lines = text.value.split('\n');
  const beforeCursor = text.value.slice(0, text.cursor).split('\n');
  const cursorLine = isCurrent ? beforeCursor.length - 1 : -1;
  const cursor = beforeCursor.at(-1)!.length;
  const top = clamp(cursorLine - listRowsMax / 2, 0, Math.max(0, lines.length - listRowsMax));
  const rows = lines
    .slice(top, top + listRowsMax)
    .map((value, index) => row({ ...text, value, cursor }, top + index === cursorLine));
  const position = span(`lines ${top + 1} to ${top + rows.length} of ${lines.length}`, 'muted');
  return lines.length > listRowsMax ? [...rows, [position]] : rows;
}

/**
 * Applies a key to a choice. Space and the arrows cycle, and a letter picks the choice that starts
 * with it.
 */
function choose(choices: readonly string[], value: string, edit: TextEdit): string {
  if (edit.kind === 'delete') {
    return value;
  }
  if (edit.kind === 'insert' && edit.text !== ' ') {
    return choices.find((each) => each.startsWith(edit.text)) ?? value;
  }
  const by = edit.kind === 'move' && edit.by === 'character-left' ? -1 : 1;
  return choices.at((choices.indexOf(value) + by) % choices.length) ?? value;
}
