import type { Grant } from '../../proto/http/access.ts';
import type { Topic } from '../../proto/http/topics.ts';
import type { ListedContext } from '../commands/context/contexts.ts';
import type { ListedMessage } from './broker-port.ts';
import type { ClusterNode, Partition } from './cluster-map.ts';
import type { LeasedHere, Operation } from './operation.ts';
import type { Group, Subject } from './subject.ts';

export type FormName =
  | 'create-queue'
  | 'create-topic'
  | 'alter-queue'
  | 'alter-subscription'
  | 'alter-topic'
  | 'seek'
  | 'subscribe'
  | 'send'
  | 'publish'
  | 'resend'
  | 'read-from'
  | 'receive'
  | 'nack'
  | 'reject'
  | 'extend'
  | 'drain-node'
  | 'undrain-node'
  | 'move-leader'
  | 'create-user'
  | 'set-password'
  | 'add-grant'
  | 'create-token'
  | 'redrive'
  | 'add-context'
  | 'mark-context'
  | 'log-in'
  | 'protected';

/** What a form is about, nothing for one that makes something; for the forms that settle leases of its messages. */
export interface FormSubject {
  readonly of: Subject | undefined;
  readonly id?: string;
  readonly leased?: readonly LeasedHere[];
  /** For the forms that change options: what is set now. */
  readonly group?: Group;
  readonly topic?: Topic;
  /** For the form that sends it once more. */
  readonly message?: ListedMessage;
  /** For the forms that give somebody another password, or rights. */
  readonly user?: string;
  /** For the form that grants: what is granted now. */
  readonly grant?: Pick<Grant, 'pattern' | 'rights'>;
  /** For the forms that log in to one, or mark it. */
  readonly context?: Pick<ListedContext, 'name' | 'nodes' | 'username' | 'color' | 'protected'>;
  /** For the question that is answered by a name, or by how fast. */
  readonly asked?: { readonly title: string; readonly question: string; readonly operation: Operation };
  /** For the forms that drain one. */
  readonly node?: Pick<ClusterNode, 'name' | 'leads' | 'replicas'>;
  /** For the form that gives a partition another leader: who leads it, and who else could. */
  readonly led?: Pick<Partition, 'partition' | 'leader'> & { readonly others: readonly string[] };
}

export interface FieldSpec {
  readonly label: string;
  /** Shown beside the field while it is empty. */
  readonly hint: string;
  /** What the field begins with. */
  readonly initial?: string | ((subject: FormSubject) => string);
  readonly multiline?: true;
  /** Of several lines: it takes no more rows than it has lines. */
  readonly isShort?: true;
  /** It has one of these values, the first where no other is initial. */
  readonly choices?: readonly string[];
  /** It is written unseen. */
  readonly isSecret?: true;
}

export interface FormSpec {
  readonly title: (subject: FormSubject) => string;
  /** What Enter does. */
  readonly verb: string;
  /** Sentences above the fields. */
  readonly about?: (subject: FormSubject) => readonly string[];
  readonly fields: readonly FieldSpec[];
  /** The field that has the keys at first, where that is not the first one: what is known stands before it. */
  readonly begin?: (subject: FormSubject) => number;
  /** What is asked before it is done. */
  readonly question?: (subject: FormSubject) => string;
  /** What is written confirms something, so it is written anew each time. */
  readonly isConfirmation?: true;
  /** The operation that the values ask for. Throws `FieldProblem` where a value is wrong. */
  readonly read: (values: readonly string[], subject: FormSubject) => Operation;
}

/** The value of a form's field is wrong; the message says how to write it. */
export class FieldProblem extends Error {
  readonly field: number;

  constructor(field: number, sentence: string) {
    super(sentence);
    this.name = 'FieldProblem';
    this.field = field;
  }
}
