import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withMqttNode } from '../mqtt/mqtt-node.ts';
import { Random } from '../simulation/random.ts';
import { CollidingNames } from './colliding-names.ts';
import { signUp } from './people.ts';

const stepsPerHistory = 80;
const [from = 0, until = from + 1] = process.env.SEEDS?.split('-').map(Number) ?? [0, 6];

test('with colliding names, no user gets a forbidden message, loses a confirmed one, or is stopped by another', () =>
  withMqttNode({}, async (node) => {
    const people = await Promise.all(['ann', 'bob', 'cid'].map((name) => signUp(node, name)));
    let paid = 0;
    for (let seed = from; seed < until; seed++) {
      const history = new CollidingNames(node, new Random(seed), people, `h${seed}`);
      try {
        for (let step = 0; step < stepsPerHistory; step++) {
          await history.step();
        }
        await history.end();
      } catch (error) {
        const repeat = `Repeat with: SEEDS=${seed} npm test -- colliding-names`;
        assert.unreachable([...history.steps, (error as Error).message, repeat].join('\n'));
      }
      paid += history.paid;
    }
    // A broker that refused everything would pass the checks above.
    assert.ok(process.env.SEEDS || paid >= 10, `only ${paid} messages were owed to members`);
  }));

test.run();
