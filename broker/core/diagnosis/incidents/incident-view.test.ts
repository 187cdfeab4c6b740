import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { StoredIncident } from '../../groups/incident-records.ts';
import { culpritText } from './incident-view.ts';

function floodWords(search: string): string {
  const finding = { kind: 'flood', state: 'ready', of: 9, isSample: false, sentence: '' } as const;
  return culpritText({ problem: '' } as StoredIncident, { findings: [{ ...finding, search }] });
}

test('a flood is named by its value, or by the thing that its messages lack', () => {
  assert.is(floodWords('json.project:7'), 'a flood with project 7');
  assert.is(floodWords('!header.tenant:*'), 'a flood of messages without the header tenant');
  assert.is(floodWords('!json:*'), 'a flood of messages that are not JSON');
});

test.run();
