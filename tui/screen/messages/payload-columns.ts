import { searchTerm } from '../../../proto/text/search-term.ts';
import type { Column } from '../lists/columns.ts';
import { textWidth } from '../terminal/text-width.ts';
import type { Message } from './message.ts';
import { fieldsOf, jsonFieldsOf, labelsOf, summaryLine, summaryOf } from './payload.ts';

/** A column of messages. One with a `term` can be counted and filtered. */
export interface MessageColumn extends Column<Message> {
  /** The whole path of a payload's field. The title may be shorter. */
  readonly field?: string;
  /** Writes the search term for a message's cell. Undefined if no term can say it. */
  term?(message: Message): string | undefined;
}

/** The column of a field of JSON payloads. */
export const fieldColumn = (field: string, title = field || 'payload'): MessageColumn => ({
  title,
  field,
  titleToken: 'json-name',
  cut: 'end',
  minWidth: Math.min(20, textWidth(title)),
  text: (message) => fieldsOf(message).get(field) ?? '',
  term: (message) => {
    const found = jsonFieldsOf(message).findLast(({ name }) => name === field);
    return found && searchTerm({ json: found.path }, found.json);
  },
});

/**
 * Chooses the columns for the payloads of one list: one for each field, until a row of another
 * shape is shown.
 */
export class PayloadColumns {
  #scope: string | undefined;
  /** The paths of the fields that all rows share. Empty once they differ. */
  #paths: readonly string[] | undefined;

  /** `drop` lets a narrow list drop all of them. Otherwise the first field stays. */
  of(visible: readonly Message[], scope: string, drop?: number): MessageColumn[] {
    if (scope !== this.#scope) {
      this.#paths = undefined;
    }
    this.#scope = scope;
    for (const fields of visible.map(fieldsOf)) {
      this.#paths ??= [...fields.keys()];
      const isAlike =
        fields.size === this.#paths.length && this.#paths.every((path) => fields.has(path));
      if (!isAlike || fields.has('')) {
        this.#paths = [];
      }
    }
    const paths = this.#paths ?? [];
    if (paths.length === 0) {
      return [
        { title: 'payload', cut: 'end', minWidth: 24, drop, text: summaryOf, line: summaryLine },
      ];
    }
    return labelsOf(paths).map((title, at) => ({
      ...fieldColumn(paths[at]!, title),
      // The last fields go first. The first three outlast the key and the attempts.
      drop: at === 0 ? drop : (drop ?? (at < 3 ? 0 : 3)) + at / 100,
    }));
  }
}
