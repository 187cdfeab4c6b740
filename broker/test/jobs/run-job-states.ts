// Draws a queue's options and its operations at random from the tables that define them, and
// compares a leader with the manual's rules after each step.
import { BrokerError } from '../../core/broker-error.ts';
import { Random } from '../simulation/random.ts';
import { JobModel } from './job-model.ts';
import { drawableOptions, eventRules, type VerbRule, verbRules } from './verb-rules.ts';

const steps = 200;

/** Makes a queue with random options. */
function drawQueue(random: Random): JobModel {
  for (;;) {
    const drawn = drawableOptions.map(([name, { values }]) => [name, random.pick(values)]);
    const { overflow, ...options } = Object.fromEntries(drawn);
    try {
      return new JobModel(
        random,
        options.maxLength || options.maxBytes ? { ...options, overflow } : options,
      );
    } catch (error) {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
    }
  }
}

const rules = Object.entries({ ...verbRules, ...eventRules }).filter(
  (row): row is [string, VerbRule] => 'run' in row[1],
);
const weights = Object.fromEntries(rules.map(([name, { weight }]) => [name, weight]));

/** Takes a random queue through random steps. Throws at the first difference from the model. */
export async function runJobStates(seed: number): Promise<void> {
  const model = drawQueue(new Random(seed));
  const done: string[] = [];
  try {
    while (done.length < steps) {
      done.push(model.random.weighted(weights));
      model.mayOverflow = true;
      await rules.find(([name]) => name === done.at(-1))![1].run(model);
      model.compare();
    }
  } catch (error) {
    const facts = `after ${done.slice(-8).join(', ')} with ${JSON.stringify(model.options)}`;
    (error as Error).message +=
      `\n${facts}\nRepeat it with: SEEDS=${seed} npm test -- job-states.test`;
    throw error;
  }
}
