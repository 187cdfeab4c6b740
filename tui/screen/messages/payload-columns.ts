import { searchTerm } from '../../../proto/shared/text/search/search-term.ts';
import type { ListColumn } from '../lists/draw-table.ts';
import { textWidth } from '../terminal/text-width.ts';
import type { ShownMessage } from './message-model.ts';
import {
  decodedRowOf,
  fieldsOf,
  hasFields,
  isEncoded,
  jsonFieldsOf,
  labelsOf,
  summaryLine,
  summaryOf,
} from './payload-rendering.ts';

/** A column of messages. One with a `term` can be counted and filtered. */
export interface MessageColumn extends ListColumn<ShownMessage> {
  /** The whole path of a payload's field. The title may be shorter. */
  readonly field?: string;
  /** Writes the search term for a message's cell. Undefined if no term can say it. */
  term?(message: ShownMessage): string | undefined;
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

/** The column that names the format of decoded payloads. */
export const formatColumn = {
  title: 'format',
  drop: 2,
  text: (message: ShownMessage | undefined) => (message && decodedRowOf(message)?.label) ?? '',
  token: (message: ShownMessage | undefined) =>
    message && decodedRowOf(message)?.hasFailed ? 'danger' : 'muted',
} satisfies MessageColumn;

/**
 * Chooses the columns for the payloads of one list: one for each field, until a row of another
 * shape is shown.
 */
export class PayloadColumns {
  #scope: string | undefined;
  #decodingsVersion = 0;
  /** The paths of the fields that all rows share. Empty once they differ. */
  #paths: readonly string[] | undefined;

  /** `drop` lets a narrow list drop all of them. Otherwise the first field stays. */
  of(visible: readonly ShownMessage[], scope: string, drop?: number): MessageColumn[] {
    const version =
      visible.find(({ decodings: decodingCache }) => decodingCache)?.decodings?.version ??
      this.#decodingsVersion;
    if (scope !== this.#scope || version !== this.#decodingsVersion) {
      this.#paths = undefined;
    }
    this.#scope = scope;
    this.#decodingsVersion = version;

    const columns = this.#fieldColumns(visible.filter(hasFields), drop);
    return visible.some(isEncoded) ? [formatColumn, ...columns] : columns;
  }

  #fieldColumns(messages: readonly ShownMessage[], drop: number | undefined): MessageColumn[] {
    for (const fields of messages.map(fieldsOf)) {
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
