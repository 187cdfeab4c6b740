import type { Cell } from './cell.ts';
import type { Clients } from './clients.ts';

/** A way in which messages travel. A new feature adds one to `rows.ts`. */
export interface Row {
  readonly name: string;
  /**
   * Creates the row's definitions, and connects its clients. They stay alive until the column ends.
   */
  open(cell: Cell): Promise<Clients>;
}
