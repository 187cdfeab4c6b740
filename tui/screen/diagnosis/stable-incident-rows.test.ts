import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { effectOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { withTotals } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import { incidentsOf } from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { AffectedGroup } from '../../client/client.ts';
import { scopeText } from '../../operations/diagnosis/current-incidents.ts';
import { type IncidentRow, refreshRows, withNextGroup } from './stable-incident-rows.ts';

/** Lists the incidents of causes such as `paused:ab`. Each letter is a queue, the worst first. */
function listed(text: string) {
  const causes = text.split(' ').map((word) => {
    const [kind = '', names = ''] = word.split(':');
    const groups = Array.from(names, (name, index) => ({
      kind: 'queue',
      name,
      problem: kind,
      severity: 'warning',
      messages: 100 - index,
    }));
    return withTotals(
      { id: kind, kind, title: kind, advice: '', facts: {} },
      groups as AffectedGroup[],
    );
  });
  return incidentsOf(causes, ({ problem }) => ({
    effect: effectOf({ cause: problem, facts: {} }),
  }));
}

const shown = (text: string) => refreshRows([], listed(text));

/** The rows after a refresh. The cursor's row has a `>` and its chosen queue. */
function refreshed(rows: readonly IncidentRow[], text: string, cursor?: string): string {
  const wordOf = (row: IncidentRow) => (row.id === cursor ? `>${row.group!.name}` : scopeText(row));
  return refreshRows(rows, listed(text), cursor).map(wordOf).join(' ');
}

test('rows keep their order while the node ranks them by changing counts', () => {
  assert.is(refreshed(shown('full:ab paused:cd'), 'full:ba paused:dc'), 'a b c d');
});

test('a row that is new or has become worse moves to its position', () => {
  const rows = shown('paused:ab');
  assert.is(refreshed(rows, 'full:xb paused:a'), 'x b a');
});

test('the cursor stays on its queue when that joins other queues, or leaves them', () => {
  const apart = shown('no_consumers:a paused:b');
  assert.is(refreshed(apart, 'no_consumers:ab', apart[1]!.id), '>b');

  const merged = withNextGroup(shown('no_consumers:abc')[0]!, 1);
  assert.is(refreshed([merged], 'no_consumers:ac paused:b', merged.id), 'a, c >b');
});

test('an incident of several queues goes on when the chosen queue recovers', () => {
  const rows = shown('no_consumers:ab');
  assert.is(refreshed(rows, 'no_consumers:b', rows[0]!.id), '>b');
});

test.run();
