import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lineText } from '../terminal/styled-line.ts';
import { countColumn, type ListColumn, nameColumn, tableLines } from './draw-table.ts';

interface Row {
  readonly name: string;
  readonly leased: number;
  readonly note?: string;
}

const columns: ListColumn<Row>[] = [
  nameColumn(({ name }) => name),
  countColumn('leased', ({ leased }) => leased, { drop: 1 }),
  { title: 'note', drop: 2, text: ({ note = '' }) => note },
  { title: 'chart', minWidth: 12, drop: 3, text: () => '▁▂▃' },
];
const name = 'acme.production.billing.invoices.generate-pdf.high.eu-1';

test('the numbers in the rows do not decide which columns a table has', () => {
  for (let width = 30; width < 100; width++) {
    const titles = (leased: number) =>
      lineText(tableLines(columns, [{ name, leased }], width)[0]!).replace(/ +/g, ' ');
    assert.equal([titles(1), titles(999_999)], [titles(0), titles(0)], `at ${width} columns`);
  }
});

test('a column keeps its position when its widest value goes', () => {
  const widths = new Map<string, number>();
  const headings = (row: Row) => lineText(tableLines(columns, [row], 80, { widths })[0]!);
  const first = headings({ name, leased: 999_999, note: 'blocks 3' });
  assert.is(headings({ name: 'q', leased: 0 }), first);
});

test.run();
