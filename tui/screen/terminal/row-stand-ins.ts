/** Stand-ins are private-use characters, which Ink writes nowhere else. */
const firstCode = 0xe000;
const standIn = /[\ue000-\uf8ff]/g;
/** Each row needs three stand-ins: the one on the screen, the one last given to Ink, and a new one. */
const eachMax = 3;
const rowsMax = 2_000;

/**
 * Saves Ink from measuring rows that are already laid out, which took two thirds of the time of a frame. Ink gets
 * one character for each row, and a different one when the row changes. The real row replaces it in the output.
 */
export class RowStandIns {
  #rows: readonly string[] = [];
  /** The stand-in last given to Ink, by row. */
  #given: readonly string[] = [];
  /** The stand-in that Ink last wrote, by row. */
  readonly #written: (string | undefined)[] = [];

  /** Returns the text to give to Ink for these rows. */
  of(rows: readonly string[]): string {
    this.#given = rows
      .slice(0, rowsMax)
      .map((row, index) => (row === this.#rows[index] ? this.#given[index]! : this.#another(index)));
    this.#rows = rows;
    return this.#given.join('\n');
  }

  /** Puts the current rows into Ink's output. */
  replacedIn(written: string): string {
    return written.replace(standIn, (each) => {
      const index = Math.floor((each.charCodeAt(0) - firstCode) / eachMax);
      const row = this.#rows[index];
      if (row === undefined) return each;
      this.#written[index] = each;
      return row.trimEnd();
    });
  }

  /** Picks a stand-in that Ink will see as a change. */
  #another(index: number): string {
    const all = Array.from({ length: eachMax }, (_, way) => String.fromCharCode(firstCode + index * eachMax + way));
    return all.find((each) => each !== this.#given[index] && each !== this.#written[index])!;
  }
}
