import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withMqttNode } from '../mqtt/mqtt-node.ts';
import { Random } from '../simulation/random.ts';
import { signUp } from './people.ts';
import { RandomHistory } from './random-history.ts';

const stepsPerHistory = 120;
const [from = 0, until = from + 1] = process.env.SEEDS?.split('-').map(Number) ?? [0, 12];

test('in random histories, no message, chart or mark reaches a reader whom the rules refuse, and no wildcard misses one', () =>
  withMqttNode({}, async (node) => {
    const users = ['ann', 'bob', 'cid'].map((name) => signUp(node, name));
    const people = await Promise.all([signUp(node, 'boss', { admin: true }), ...users]);
    const reached = new Map<string, number>();
    for (let seed = from; seed < until; seed++) {
      const history = new RandomHistory(node, new Random(seed), people, `h${seed}`, reached);
      try {
        await history.begin();
        for (let step = 0; step < stepsPerHistory; step++) {
          await history.step();
        }
        for (let read = 0; read < 6; read++) {
          await history.readByWildcard();
        }
      } catch (error) {
        const repeat = `Repeat with: SEEDS=${seed} npm test -- random-histories`;
        assert.unreachable([...history.steps, (error as Error).message, repeat].join('\n'));
      }
      await history.end();
    }
    if (process.env.SEEDS) {
      return;
    }
    // A broker that refused everything would pass the checks above.
    assert.equal([...reached.keys()].sort(), [
      'chart',
      'feed',
      'history',
      'latest',
      'mqtt',
      'queue',
      'retained',
      'share',
      'subscription',
    ]);
  }));

test.run();
