import type { Knex } from 'knex';

export interface Migration {
  /** The name is stored in the database, so it must never change. */
  readonly name: string;
  up(knex: Knex): Promise<void>;
}
