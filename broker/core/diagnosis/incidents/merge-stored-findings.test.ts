import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import type {
  FailureCause,
  SickWorker,
} from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import type { WaitFinding } from '../../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { encodeFindings, mergeFindings } from './merge-stored-findings.ts';

const finding = (kind: WaitFinding['kind'], search?: string): WaitFinding => ({
  kind,
  state: 'ready',
  of: 9,
  isSample: false,
  sentence: 'x'.repeat(500),
  ...(search && { search }),
});
const cause = (id: string, searches: string[], workers: string[] = []) =>
  ({
    id,
    shared: searches.map((search) => ({ search })),
    workers: workers.map((name) => ({ name }) as SickWorker),
  }) as unknown as FailureCause;

const wonka = finding('flood', 'json.tenant:wonka');
const acme = finding('slow', 'json.tenant:acme');

test('an inspection that names nobody does not replace a culprit, and no comparison replaces none', () => {
  const after = (fresh: WaitFinding, recorded: WaitFinding) =>
    mergeFindings({ findings: [fresh] }, { findings: [recorded] }).merged.findings;
  const alike = finding('alike');

  assert.equal(after(alike, wonka), [wonka]);
  assert.equal(after(finding('uncompared', 'json.region:us'), wonka), [wonka]);
  assert.equal(after(finding('uncompared'), alike), [alike]);
  assert.equal(after(wonka, alike), [wonka]);
});

test('a record keeps one starving priority, and the latest rank of a culprit', () => {
  const faded = { ...wonka, having: 1, othersPriority: 0, isUrgent: true };
  const fresh = [finding('priority', 'priority:0..2'), faded];
  const recorded = [finding('priority', 'priority:0'), { ...wonka, having: 9 }];
  assert.equal(mergeFindings({ findings: fresh }, { findings: recorded }).merged.findings, fresh);
});

test('a second culprit joins the first, and an inspection that names both replaces them', () => {
  assert.equal(mergeFindings({ findings: [acme] }, { findings: [wonka] }), {
    merged: { findings: [acme, wonka] },
    hasOld: true,
  });
  const both = [{ ...wonka }, acme];
  assert.is(mergeFindings({ findings: both }, { findings: [wonka] }).hasOld, false);
});

test('an inspection that has forgotten an unhealthy worker does not accuse its messages', () => {
  const unhealthy = cause('a', [], ['mailer-3']);
  const { merged } = mergeFindings({ causes: [cause('a', ['key:7'])] }, { causes: [unhealthy] });
  assert.equal(merged.causes, [unhealthy]);
});

test('an error that has stopped stays in the record only if it had a culprit', () => {
  const named = cause('a', ['key:7']);
  const fresh = cause('c', []);
  const { merged } = mergeFindings({ causes: [fresh] }, { causes: [cause('b', []), named] });
  assert.equal(merged.causes, [named, fresh]);
});

test('findings that are too large lose their end', () => {
  const text = encodeFindings({ findings: [wonka, ...Array(20).fill(acme)] });
  assert.ok(text.length <= limits.findingsLengthMax);
  assert.equal(JSON.parse(text).findings[0], wonka);
});

test.run();
