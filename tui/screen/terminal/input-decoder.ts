// biome-ignore-all lint/suspicious/noControlCharactersInRegex: the patterns describe escape sequences
import { type TerminalInput, undoEscape } from './input-events.ts';
import { keyEventOf, parseSequence } from './key-sequences.ts';
import { graphemes } from './text-width.ts';

/** The receiver of a terminal's input, and of its responses to the screen's queries. */
export interface InputListener {
  onInput(inputs: readonly TerminalInput[]): void;
  /** The terminal has drawn everything up to a question of `FramePacer`. */
  onReceipt(): void;
  /** The brightness of the background, from 0 to 255. */
  onBackground(brightness: number): void;
  /** The terminal knows kitty's keyboard protocol. */
  onKeyboardProtocol(): void;
}

const esc = '\u001b';
const pasteStart = `${esc}[200~`;
const pasteEnd = `${esc}[201~`;

const responses = /\u001b\[0n|\u001b\[\?\d+u|\u001b\]11;[\w:/#]*(?:\u0007|\u001b\\)/g;
const wholeSequence = /^\u001b(?:\[\[[A-E]|\[\d\$|\[(?!\[)[ -?]*[@-~]|O\d*[A-FHMP-Sa-d])/;
const startOfSequence = /^\u001b(?:\[\[|\[[ -?]{0,64}|O\d?|\](?:1|11|11;[\w:/#]{0,64}\u001b?)?)?$/;
/** rxvt sends Alt with an arrow as Esc and the arrow. */
const altArrow = /^\u001b\u001b\[[A-D]/;

/**
 * The starts of sequences that are also keys, and the time after which they count as those: Esc,
 * and Alt-O.
 */
const ambiguousWaitMs: Readonly<Record<string, number>> = { [esc]: 20, [`${esc}O`]: 1_000 };
/** The time after Esc in which a lone `[` counts as the second byte of a sequence. */
const bracketWaitMs = 1_000;
/**
 * The silence after which a paste has lost its end marker. It would otherwise swallow every key.
 */
const pasteWaitMs = 10_000;

/**
 * Turns a terminal's bytes into keys, clicks and pasted text.
 *
 * An arrow is three bytes, such as Esc [ D, and a slow line can deliver them apart. Read one by
 * one, they would close a form and open the dead letters. So the start of a sequence is kept until
 * its rest arrives, however late.
 *
 * Only a lone Esc cannot be kept, because it is also a key, and must act at once. It is passed on
 * after 20 ms. If the rest of a sequence follows after all, `undoEscape` takes the Esc back.
 */
export class InputDecoder {
  readonly #listener: InputListener;
  /** The input that is not decoded yet. */
  #rest = '';
  /** The text so far, while a paste arrives. */
  #pasted: string | undefined;
  /** The time at which a lone Esc was passed on, if no input has followed it. */
  #escapeAt: number | undefined;
  #writtenAt = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(listener: InputListener) {
    this.#listener = listener;
  }

  write(chunk: string, now = performance.now()): void {
    const inputs: TerminalInput[] = [];
    if (this.#pasted !== undefined && now - this.#writtenAt > pasteWaitMs) {
      this.#rest += pasteEnd;
    }
    if (chunk.replace(responses, '') !== '') {
      this.#writtenAt = now;
    }
    if (this.#continuesEscape(chunk, now)) {
      this.#escapeAt = undefined;
      this.#rest = esc;
      inputs.push(undoEscape);
    }
    // A multiplexer can put a response between the parts of a key, so responses are taken out
    // first.
    this.#rest = (this.#rest + chunk).replace(responses, (response) =>
      this.#handleResponse(response),
    );
    if (this.#rest !== '') {
      this.#escapeAt = undefined;
    }
    for (let next = this.#take(); next !== undefined; next = this.#take()) {
      inputs.push(...next);
    }
    this.#waitForRest();
    if (inputs.length > 0) {
      this.#listener.onInput(inputs);
    }
  }

  /** Takes a waiting Esc or Alt-O as that key, because nothing has followed it. */
  endWait(now = performance.now()): void {
    const rest = this.#rest;
    if (this.#pasted !== undefined || !Object.hasOwn(ambiguousWaitMs, rest)) {
      return;
    }
    this.#rest = '';
    if (rest === esc) {
      this.#escapeAt = now;
    }
    this.#listener.onInput([rest === esc ? keyEventOf(esc) : keyEventOf('O', true)]);
  }

  /** Forgets incomplete input, whose rest another program will read. */
  reset(): void {
    clearTimeout(this.#timer);
    this.#rest = '';
    this.#pasted = undefined;
    this.#escapeAt = undefined;
  }

  #continuesEscape(chunk: string, now: number): boolean {
    if (this.#escapeAt === undefined) {
      return false;
    }
    if (chunk === '[') {
      return now - this.#escapeAt < bracketWaitMs;
    }
    // Nobody types two characters at the same moment.
    return /^(\[.|O[A-FHMP-S]$|\]1)/.test(chunk);
  }

  #waitForRest(): void {
    clearTimeout(this.#timer);
    if (!Object.hasOwn(ambiguousWaitMs, this.#rest)) {
      return;
    }
    // After a stall of this process, timers run before the input that has arrived meanwhile is
    // read.
    const afterReading = () => setImmediate(() => this.#timer === timer && this.endWait());
    const timer: NodeJS.Timeout = setTimeout(afterReading, ambiguousWaitMs[this.#rest]);
    this.#timer = timer;
  }

  /** Passes a response on. Returns the empty text that replaces it. */
  #handleResponse(response: string): string {
    if (response.endsWith('n')) {
      this.#listener.onReceipt();
    } else if (response.endsWith('u')) {
      this.#listener.onKeyboardProtocol();
    } else {
      const [red, green, blue] = (response.match(/(?<=[:/])[\da-f]{2}/gi) ?? []).map((hex) =>
        Number.parseInt(hex, 16),
      );
      if (blue !== undefined) {
        this.#listener.onBackground(0.3 * red! + 0.6 * green! + 0.1 * blue);
      }
    }
    return '';
  }

  /** Decodes the first piece of the rest. Returns undefined if that needs more input. */
  #take(): TerminalInput[] | undefined {
    const rest = this.#rest;
    if (this.#pasted !== undefined) {
      return this.#takePaste(this.#pasted);
    }
    if (rest === '' || startOfSequence.test(rest)) {
      return undefined;
    }
    if (!rest.startsWith(esc)) {
      return graphemes(this.#cut(rest.split(esc, 1)[0]!)).map((each) => keyEventOf(each));
    }
    if (rest.startsWith(pasteStart)) {
      this.#cut(pasteStart);
      this.#pasted = '';
      return [];
    }
    const sequence = wholeSequence.exec(rest)?.[0];
    if (sequence !== undefined) {
      const event = parseSequence(this.#cut(sequence).slice(1));
      return event === undefined ? [] : [event];
    }
    const arrow = altArrow.exec(rest);
    if (arrow !== null) {
      return [parseSequence(`[1;3${this.#cut(arrow[0]).at(-1)}`)!];
    }
    // A sequence that another key has interrupted is dropped.
    const broken = /^\u001b(?:\[[ -?]*|\]11;[\w:/#]*)/.exec(rest)?.[0];
    if (broken !== undefined) {
      this.#cut(broken);
      return [];
    }
    const [, second = ''] = rest;
    if (second === esc) {
      return [keyEventOf(this.#cut(esc))];
    }
    this.#cut(esc + second);
    return [keyEventOf(second, true)];
  }

  #takePaste(before: string): TerminalInput[] | undefined {
    const end = this.#rest.indexOf(pasteEnd);
    if (end < 0) {
      // The last characters may be the start of the end marker.
      this.#pasted = before + this.#cut(this.#rest.slice(0, -pasteEnd.length));
      return undefined;
    }
    const pasted = before + this.#cut(this.#rest.slice(0, end));
    this.#cut(pasteEnd);
    this.#pasted = undefined;
    return [{ pasted }];
  }

  /** Removes the start of the rest, and returns it. */
  #cut(start: string): string {
    this.#rest = this.#rest.slice(start.length);
    return start;
  }
}
