import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { FailureCause } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { causeIdOf } from '../../../../proto/shared/diagnosis/error-pattern.ts';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { AttemptHistory } from '../attempts/attempt-history.ts';
import { mergeWorkerReports } from '../workers/merge-worker-reports.ts';
import { findUnhealthyWorkers } from '../workers/unhealthy-workers.ts';
import { withFailureCauses } from './add-evidence-to-causes.ts';

const trait = { search: 'json.tenant:acme', failed: 9, acked: 0, sentence: '' };

/** Three workers that take turns. */
class Queue {
  readonly #record = new AttemptHistory();
  #attempt = 0;

  /** Runs new jobs, or the job at `offset` again. */
  run(
    count: number,
    errorOf: (attempt: number) => string | false = () => false,
    offset?: number,
  ): this {
    for (const end = this.#attempt + count; this.#attempt < end; this.#attempt++) {
      const attempt = this.#attempt;
      const held = {
        offset: offset ?? attempt,
        isReturned: offset !== undefined,
        grantedAt: attempt,
      };
      const lease = { group: 1, user: 'ann', consumer: `web-${attempt % 3}`, ...held } as Lease;
      const error = errorOf(attempt);
      if (error) {
        this.#record.addFailure(lease, error, attempt, true);
      } else {
        this.#record.addAcks(1, [lease], attempt);
      }
    }
    return this;
  }

  /**
   * The cause of the dead letters with this error. A comparison has found that they share `shared`.
   */
  cause(error: string, shared: FailureCause['shared'] = []): FailureCause {
    const record = mergeWorkerReports([this.#record.report(1, [], this.#attempt)]);
    const dead = [{ id: causeIdOf(error), error, shared, workers: [] } as unknown as FailureCause];
    const reason = {
      cause: 'dead_letters',
      severity: 'failure',
      since: null,
      facts: {},
      sentence: '',
    } as const;
    const reasons = withFailureCauses(
      [reason],
      { dead, retrying: [] },
      runAllSteps(findUnhealthyWorkers(record, this.#attempt)),
      record,
      'failure',
    );
    return reasons.at(-1)!.causes![0]!;
  }
}

test('other successes prove nothing for the failed messages', () => {
  const after = (error: string) => new Queue().run(50, () => error).run(100);
  assert.is(after('bad').cause('bad').succeedsAgain, false);
  assert.is(after('bad').cause('bad', [trait]).succeedsAgain, false);
  assert.is(after('lease_expired').cause('lease_expired').succeedsAgain, false);
});

test('one failed message that is acked later is evidence, until the error occurs again', () => {
  const queue = new Queue().run(100, (attempt) => attempt % 10 === 0 && 'bad').run(100);
  assert.is(queue.cause('bad', [trait]).succeedsAgain, false);
  assert.is(queue.run(1, undefined, 30).cause('bad', [trait]).succeedsAgain, true);
  assert.is(queue.run(1, () => 'bad').cause('bad', [trait]).succeedsAgain, false);
});

test('a lucky retry is no evidence while most attempts are refused', () => {
  const queue = new Queue();
  for (let n = 0; n < 10; n++) {
    queue.run(4, () => 'HTTP 429').run(1, undefined, 5 * n);
  }
  assert.is(queue.cause('HTTP 429').succeedsAgain, false);
});

test('an unhealthy worker explains all errors that only it has, and their traits are not accused', () => {
  const errorOf = (attempt: number) =>
    attempt % 3 === 0 && `cannot open /data/${'x'.repeat(1 + ((attempt / 3) % 20))}`;
  const queue = new Queue().run(180, errorOf);
  const { shared, workers, succeedsAgain } = queue.cause('cannot open /data/xx', [trait]);
  assert.equal([shared, workers.map(({ name }) => name), succeedsAgain], [[], ['web-0'], false]);
  assert.is(queue.run(60).cause('cannot open /data/xx').succeedsAgain, false);
  assert.is(queue.run(1, undefined, 3).cause('cannot open /data/xx').succeedsAgain, true);
});

test.run();
