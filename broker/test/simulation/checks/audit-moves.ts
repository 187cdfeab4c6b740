import { toMessageUuid } from '../../../../proto/log/message-uuid.ts';
import {
  Entry,
  type IEntry,
  type IMessage,
  Outcome,
} from '../../../../proto/log/protobuf-types.ts';
import { payloadOf } from '../models/naive-queue.ts';
import type { AuditedCluster } from './audited.ts';

type Surroundings = Pick<AuditedCluster, 'history' | 'ledger' | 'models'>;

type IDeadLetter = NonNullable<NonNullable<IEntry['settled']>['dead']>[number];

interface Death {
  readonly group: string;
  readonly id: string;
  /** The group's id, the partition and the key. Empty without a key. */
  readonly line: string;
  /** The offset of the entry in which the message died. */
  readonly at: number;
  readonly letter: IDeadLetter;
  readonly original: IMessage;
  /** Whether the broker deleted the letter as moved. */
  isMoved: boolean;
  copy?: { readonly target: number; readonly offset: number };
}

/**
 * Compares the deaths in the committed logs with their copies, and reports both to the ledger.
 * Each moved letter has one copy, and the letters of a key keep their order. Returns the number of
 * moved letters.
 */
export function auditMoves(around: Surroundings): number {
  const { ledger, models } = around;
  const deaths = new Map([...models.keys()].flatMap((partition) => deathsIn(around, partition)));
  for (const partition of models.keys()) {
    findCopies(around, partition, deaths);
  }
  const moved = [...deaths.values()].filter(({ isMoved }) => isMoved);
  for (const { group, id, copy } of moved) {
    if (copy === undefined) {
      ledger.report('lost', `${id} of ${group} was deleted as moved and has no copy`);
    } else {
      ledger.deleteAsked(group, id);
    }
  }
  for (const one of moved) {
    const earlier = moved.find((other) => overtakes(one, other));
    if (earlier) {
      ledger.report('out of order', `${one.id} of ${one.group} arrives before ${earlier.id}`);
    }
  }
  return moved.length;
}

function findCopies(
  { history, ledger }: Surroundings,
  partition: number,
  deaths: ReadonlyMap<string, Death>,
): void {
  for (const { offset, bytes } of history.log(partition)) {
    const { message } = Entry.decode(bytes);
    if (!message?.headers?.some(({ name }) => name === 'chasqui-dead-id')) {
      continue;
    }
    const id = `${partition}-${offset}`;
    const death = deaths.get(message.producer!);
    ledger.copies.add(id);
    ledger.checks += 1;
    if (death === undefined || !isCopyOf(message, death)) {
      ledger.report('phantom', `${id} copies no dead letter`);
    } else if (death.copy) {
      ledger.report('doubled', `${death.id} of ${death.group} arrives again as ${id}`);
    } else {
      death.copy = { target: message.stream!, offset };
    }
  }
}

/** Lists the deaths of a partition, each under the idempotency key of its copy. */
function deathsIn({ history, models }: Surroundings, partition: number): [string, Death][] {
  const log = history.log(partition);
  const all: [string, Death][] = [];
  const latest = new Map<string, Death>();
  for (const { offset: at, bytes } of log) {
    const { group, dead, outcome, exceptions, by } = Entry.decode(bytes).settled ?? {};
    for (const letter of dead ?? []) {
      const id = `${partition}-${letter.offset}`;
      const original = Entry.decode(log[letter.offset ?? 0]!.bytes).message!;
      const line = original.key ? `${group}/${partition}/${original.key}` : '';
      const { name } = models.get(partition)!.queues.get(group!)!;
      const death = { group: name, id, line, at, letter, original, isMoved: false };
      all.push([`$dead/${group}/${nameOf(id, original)}/${at}`, death]);
      latest.set(`${group}/${letter.offset}`, death);
    }
    if (outcome !== Outcome.DROPPED_DELETED || by) {
      continue;
    }
    // A message that never died is left to the ledger, which reports its deletion.
    for (const death of exceptions!.flatMap((offset) => latest.get(`${group}/${offset}`) ?? [])) {
      death.isMoved = true;
    }
  }
  return all;
}

const nameOf = (id: string, { mark }: IMessage) => (mark ? toMessageUuid(id, mark) : id);

function isCopyOf(copy: IMessage, { group, id, letter, original }: Death): boolean {
  const fact = (name: string) =>
    copy.headers!.find((header) => header.name === `chasqui-dead-${name}`)?.value;
  const content = (message: IMessage) =>
    JSON.stringify([payloadOf(message), message.key, message.lane, message.retry]);
  const found = [
    fact('queue') ?? fact('subscription'),
    fact('id'),
    fact('reason'),
    fact('attempts'),
    content(copy),
  ];
  return found.join() === [group, id, letter.reason, letter.attempts, content(original)].join();
}

/**
 * Whether a letter arrives before another one of its key that was sent earlier and died no later.
 */
function overtakes(one: Death, other: Death): boolean {
  if (
    one.line === '' ||
    one.line !== other.line ||
    !one.copy ||
    one.copy.target !== other.copy?.target
  ) {
    return false;
  }
  return (
    other.letter.offset! < one.letter.offset! &&
    other.at <= one.at &&
    other.copy.offset > one.copy.offset
  );
}
