import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withoutPassword } from './without-password.ts';

test('the URL of a store is shown without its password, also one that is not escaped', () => {
  for (const [store, shown] of [
    ['sqlite:/srv/a@b#c.db', 'sqlite:/srv/a@b#c.db'],
    ['postgres://ana:secret@db:5432/x?sslmode=require', 'postgres://ana@db:5432/x?sslmode=require'],
    ['postgres://ana:sec@ret@db/x', 'postgres://ana@db/x'],
    ['postgres://ana@db/x', 'postgres://ana@db/x'],
    ['postgres://ana:sec/ret@db/x', 'postgres://…'],
    ['postgres://ana:sec@r/et@db/x', 'postgres://…'],
    ['postgres://ana:sec@r#et', 'postgres://…'],
    ['postgres://ana@db/x?password=secret', 'postgres://…'],
    ['mysql://ana:secret', 'mysql://…'],
  ] as const) {
    assert.is(withoutPassword(store), shown);
  }
});

test.run();
