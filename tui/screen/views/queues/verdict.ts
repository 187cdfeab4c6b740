import type { Cause, Reason } from '../../../../proto/verdict.ts';
import { keysOf, type Meaning } from '../../keys.ts';
import type { Token } from '../../terminal/theme.ts';

interface Look {
  readonly sign: string;
  readonly token: Token;
  /** The key that helps, and its effect. */
  readonly help?: readonly [Meaning, string];
}

const warning: Look = { sign: '!', token: 'warn' };
const clusterFault: Look = { sign: '✖', token: 'danger', help: [4, 'shows the nodes'] };

const looks: Partial<Record<Cause, Look>> = {
  no_leader: clusterFault,
  not_enough_copies: clusterFault,
  full: { sign: '■', token: 'danger', help: ['options', 'raises the limit'] },
  paused: { sign: '‖', token: 'warn', help: ['resume', 'resumes'] },
  failing: { sign: '✖', token: 'danger' },
  dead_letters: { sign: '✖', token: 'danger', help: ['deadLetters', 'repairs them'] },
  keeping_up: { sign: '✔', token: 'ok' },
};

/** The sign and colour of a cause. A cause from a newer node is a warning. */
export const lookOf = ({ cause }: Reason): Look => looks[cause as Cause] ?? warning;

/** The node's sentence, followed by the key that helps. */
export function reasonText(reason: Reason): string {
  const { help } = reason.facts.limit === 'disk' ? clusterFault : lookOf(reason);
  return help === undefined ? reason.sentence : `${reason.sentence} ${keysOf(help[0])[0]} ${help[1]}`;
}

/** The causes that need attention. A verdict lists them before "Keeps up". */
export function troublesIn(why: readonly Reason[]): readonly Reason[] {
  const end = why.findIndex(({ cause }) => cause === 'keeping_up');
  return end < 0 ? why : why.slice(0, end);
}
