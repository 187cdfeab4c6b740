// Counts the refused logins and permissions of programs.
//
// A refused caller controls its whole request, and may not even be logged in. Nothing that it sent
// is therefore stored as text: the names of users, tokens and queues come from the catalog, and an
// address must be an IP address. Only MQTT's filters, which a logged-in client sends, are quoted.
// Nothing here changes the response, so the caller learns nothing from it.

import { isIP } from 'node:net';
import { accessTable } from '../../../proto/access-table.ts';
import {
  type ClientSymptom,
  type RefusalFacts,
  refusalsMin,
} from '../../../proto/shared/diagnosis/client-causes.ts';
import { parseShare } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isAllowed, storedActor } from '../../core/catalog/access/resource-access.ts';
import type { RefusedUser } from '../../core/catalog/catalog-record.ts';
import type { CatalogService, ResourceKind } from '../catalog-service.ts';
import type { MessageToSend, SendResult } from '../messages/message-types.ts';
import { addressOf } from '../messages/send-messages.ts';
import { namesakeOf } from '../mqtt/share-group-lookup.ts';
import { missingPermissionText } from './client-causes.ts';
import { SymptomTracker } from './client-symptom-tracker.ts';

/** The upper limit covers a supervisor that restarts a crashed worker every five minutes. */
const lifetime = { minMs: 30_000, maxMs: 600_000, restartsFrom: refusalsMin };
/** Refusals within this time are one attempt. A program may have many calls open at once. */
const attemptMs = 1_000;
const sweepEveryMs = 1_000;
/** The least time between two events about one user. */
const eventEveryMs = 600_000;

/** The way by which a call has arrived. */
export interface CallOrigin {
  readonly protocol: 'REST' | 'SSE' | 'socket' | 'SQS' | 'MQTT';
  readonly ip: string;
}

/** The queue, subscription or topic that a call names. It may not exist. */
export interface CallTarget {
  readonly kind: ResourceKind;
  readonly name: string;
}

type WorkerAction = 'see' | 'receive' | 'settle' | 'send';

/** The calls by which listeners report refusals. */
export type RefusalRecorder = Pick<
  RefusedProgramTracker,
  'noteLoginRefused' | 'noteLogin' | 'noteForbidden' | 'noteSend'
>;

interface Refusal extends RefusalFacts {
  readonly user: string;
  /** Tells the program from the others of its user. */
  readonly key: string;
  readonly problem: string;
  readonly isCured?: () => boolean;
}

/** Remembers the programs that this node keeps refusing. */
export class RefusedProgramTracker {
  readonly #logins: SymptomTracker;
  readonly #permissions: SymptomTracker;
  readonly #catalog: CatalogService;
  /** The time of the latest event about each user, while it is recent. */
  readonly #eventAt = new Map<string, number>();
  #sweptAt = 0;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
    this.#logins = new SymptomTracker('program_logins_fail', catalog.runtime, lifetime);
    this.#permissions = new SymptomTracker('permission_refused', catalog.runtime, lifetime);
  }

  get all(): SymptomTracker[] {
    return [this.#logins, this.#permissions];
  }

  /**
   * Records a refused password or token. It ignores an unknown user. After a restart, the user of a
   * revoked short token or SQS key may be unknown too.
   */
  noteLoginRefused(claimant: RefusedUser, origin: CallOrigin, wanted?: CallTarget): void {
    const account = this.#catalog.state.users.find(claimant.user);
    if (account === undefined) {
      return;
    }

    const { name: user, deleted, disabled } = account;
    const target = wanted && this.#shownTo(user, wanted);
    const purpose = target ? ` to use the ${target.kind} ${target.name}` : '';
    const state = deleted ? 'deleted' : 'disabled';
    const reason = deleted || disabled ? `the user is ${state}` : problemText(claimant);

    this.#count(this.#logins, {
      user,
      key: keyOf(origin, claimant.id, target),
      problem: `${programText(user, origin)} cannot log in${purpose}: ${reason}.`,
      program: { protocol: origin.protocol, target, scope: claimant.token?.scope },
    });
  }

  /**
   * Records a login with the correct password, which cancels a few mistyped ones. A warning stays,
   * because its user may have logged in to look for it.
   */
  noteLogin(typedUser: string, origin: CallOrigin): void {
    const user = this.#catalog.state.users.find(typedUser)?.name ?? typedUser;
    const { count = 0 } = this.#logins.get(user, keyOf(origin)) ?? {};
    if (count < refusalsMin) {
      this.#logins.forget(user, keyOf(origin));
    }
  }

  /**
   * Records a call that has failed with `forbidden`, if the actor lacks the permission for
   * `action`. `address` is the part of a topic to which it sends.
   */
  noteForbidden(
    actor: Actor,
    origin: CallOrigin,
    action: WorkerAction,
    { kind, name }: CallTarget,
    address?: string,
  ): void {
    const record = this.#catalog.records(kind).get(name);
    if (record === undefined) {
      return;
    }

    const { user, token } = actor;
    const target = { kind, name: record.name };
    const isCured = () => this.#passes(actor, action, target, address);
    if (isCured()) {
      return;
    }

    const permission = action === 'see' ? undefined : accessTable[action].right;
    const account = storedActor(this.#catalog.state, user);
    const isOfToken = token && account && this.#passes(account, action, target, address);
    const program = { protocol: origin.protocol, target, permission: permission ?? 'see' };
    const subject = programText(user, origin);
    const holder = isOfToken ? `${subject} uses the token ${token.name}, which` : subject;

    this.#count(this.#permissions, {
      user,
      key: `${keyOf(origin, token?.id, target)} ${permission}`,
      problem: `${holder} ${missingPermissionText(program)}.`,
      program,
      isGranted: Boolean(isOfToken),
      isCured,
    });
  }

  /** Records each queue and topic to which a send was forbidden. */
  noteSend(
    actor: Actor,
    origin: CallOrigin,
    messages: readonly MessageToSend[],
    results: readonly SendResult[],
  ): void {
    const recorded = new Set<string>();
    for (const [index, result] of results.entries()) {
      if (!('error' in result) || result.error.code !== 'forbidden') {
        continue;
      }

      const { queue, topic } = messages[index]!;
      const kind = topic ? 'topic' : 'queue';
      const name = topic?.name ?? queue!;
      if (!recorded.has(`${kind} ${name}`)) {
        recorded.add(`${kind} ${name}`);
        this.noteForbidden(actor, origin, 'send', { kind, name }, topic && addressOf(topic));
      }
    }
  }

  /** Records an MQTT filter that a client may not read. */
  recordFilterRefused(user: string, client: string, filter: string): void {
    const { state } = this.#catalog;
    const shared = parseShare(filter) && namesakeOf(state, filter);
    const target = shared && { kind: shared.kind, name: shared.name };

    this.#count(this.#permissions, {
      user,
      key: client,
      problem: `Device ${client} of user ${user} lacks the consume permission on ${filter}.`,
      address: filter,
      program: { protocol: 'MQTT', target, permission: 'consume' },
    });
  }

  /** Lists the symptoms that may concern a queue or subscription. */
  about({ kind, name }: CallTarget, only: string | undefined): ClientSymptom[] {
    const isNamed = ({ program }: ClientSymptom) =>
      program!.target?.kind === kind && program!.target.name === name;

    return [
      ...this.#logins.list(only).filter((one) => isNamed(one) || !one.program!.target),
      ...this.#permissions.list(only).filter(isNamed),
    ];
  }

  /** Forgets old counts. */
  tick(): void {
    const now = this.#catalog.runtime.steadyNow;
    if (now - this.#sweptAt < sweepEveryMs) {
      return;
    }
    this.#sweptAt = now;

    for (const symptoms of this.all) {
      symptoms.sweep();
    }
    for (const [user, at] of this.#eventAt) {
      if (now - at >= eventEveryMs) {
        this.#eventAt.delete(user);
      }
    }
  }

  #count(symptoms: SymptomTracker, { user, key, problem, isCured, ...facts }: Refusal): void {
    const earlier = symptoms.get(user, key);
    if (earlier !== undefined && earlier.ageMs < attemptMs) {
      return;
    }
    symptoms.record(user, key, problem, isCured, facts);

    const { events, steadyNow } = this.#catalog.runtime;
    const counted = symptoms.get(user, key);
    if (counted !== undefined && counted.count >= refusalsMin && !this.#eventAt.has(user)) {
      this.#eventAt.set(user, steadyNow);
      events.record('program_refused', { user, problem: counted.problem });
    }
  }

  /** Whether an actor may do an action now. A deleted target refuses nobody. */
  #passes(actor: Actor, action: WorkerAction, target: CallTarget, address?: string): boolean {
    const record = this.#catalog.records(target.kind).get(target.name);
    if (record?.kind === 'topic') {
      return may(actor, action, record, address);
    }
    return record === undefined || isAllowed(this.#catalog.state, actor, action, record);
  }

  /** A target with the catalog's name, if it exists and the user may see it. */
  #shownTo(user: string, { kind, name }: CallTarget): CallTarget | undefined {
    const { state } = this.#catalog;
    const record = this.#catalog.records(kind).get(name);
    const admin = state.user(user)?.admin ?? false;
    const actor = { user, admin, grants: state.grants.of(user) };

    return record && isAllowed(state, actor, 'see', record)
      ? { kind, name: record.name }
      : undefined;
  }
}

/** The key of a program. It has no address, or a stranger could make any number of keys. */
const keyOf = ({ protocol }: CallOrigin, credential = 'password', target?: CallTarget): string =>
  `${protocol} ${credential} ${target?.kind} ${target?.name}`;

function programText(user: string, { protocol, ip }: CallOrigin): string {
  // A proxy's header may contain any text, and so may the zone of an IPv6 address.
  const [address = ''] = ip.split('%');
  return `A program of user ${user} (${protocol}${isIP(address) ? ` from ${address}` : ''})`;
}

function problemText({ id, token, fault }: RefusedUser): string {
  if (id === undefined) {
    return `its password ${fault}`;
  }
  return token ? `its token ${token.name} ${fault}` : `its token ${fault}`;
}
