import type { UserPatch } from '../../proto/http/users.ts';
import { groupOptions, messageOptions, newTopicOptions, topicOptions } from '../../proto/options.ts';
import { flagWords } from '../commands/option-flags.ts';
import { shellLine } from '../commands/print/shell-line.ts';
import { durationText } from '../commands/print/units.ts';
import type { OutgoingMessage } from './broker-port.ts';
import { type ContextOperation, isAboutContexts, type Operation, type Rights } from './operation.ts';
import { recognisePayload } from './recognise-payload.ts';
import type { GroupName } from './subject.ts';

/** A payload that is longer is read from a file: nobody writes it into a line. */
const payloadLengthMax = 400;

/** What does the same as an operation, to be written into a shell. */
export function commandOf(operation: Operation): string {
  if (operation.kind === 'resend') return resendCommand(operation);
  if (operation.kind === 'start-node') return operation.command;
  if (isAboutContexts(operation)) return contextCommands(operation).map(lineOf).join(' && ');
  return lineOf(wordsOf(operation));
}

const lineOf = (words: readonly string[]): string => shellLine(['chasqui', ...words]);

function contextCommands(operation: ContextOperation): readonly (readonly string[])[] {
  switch (operation.kind) {
    case 'add-context': {
      const { ca, color, name, nodes, protected: isProtected } = operation;
      const mark = [...option('--color', color), ...option('--protected', isProtected ? 'yes' : undefined)];
      const added = ['context', 'add', name, ...nodes, ...option('--ca', ca)];
      return mark.length === 0 ? [added] : [added, ['context', 'mark', name, ...mark]];
    }
    case 'remove-context':
      return [['context', 'rm', operation.name]];
    case 'mark-context': {
      const { color, name, protected: isProtected } = operation;
      return [['context', 'mark', name, '--color', color, '--protected', isProtected ? 'yes' : 'no']];
    }
    case 'visit-context':
      return [['ui', '--context', operation.name]];
    case 'use-context':
      return [['context', 'use', operation.name]];
    case 'log-in': {
      const { context, isNew, username } = operation;
      const where = [username, '--context', context];
      return [...(isNew ? [['register', ...where]] : []), ['login', ...where]];
    }
  }
}

function resendCommand({ instead, message, target }: Extract<Operation, { kind: 'resend' }>): string {
  const [topic = '', ...path] = 'address' in target ? target.address.split('/') : [];
  const send: Operation =
    'queue' in target
      ? { kind: 'send', queue: target.queue, message }
      : { kind: 'publish', topic, path: path.length === 0 ? undefined : path.join('/'), message };
  if (instead === undefined) return commandOf(send);
  const { group, id } = instead;
  return `${commandOf(send)} && ${commandOf({ kind: 'delete-messages', group, ids: [id] })}`;
}

function wordsOf(
  operation: Exclude<Operation, ContextOperation | { kind: 'resend' | 'start-node' }>,
): readonly string[] {
  switch (operation.kind) {
    case 'create-queue':
      return ['queue', 'create', operation.name, ...flagWords(groupOptions, operation)];
    case 'create-topic':
      return ['topic', 'create', operation.name, ...flagWords(newTopicOptions, operation)];
    case 'subscribe': {
      const { filter, name, start } = operation;
      return ['sub', 'create', name, filter, '--start', start, ...flagWords(groupOptions, operation)];
    }
    case 'alter-group': {
      const { change, of } = operation;
      return [of.kind === 'queue' ? 'queue' : 'sub', 'update', of.name, ...flagWords(groupOptions, change)];
    }
    case 'alter-topic':
      return ['topic', 'update', operation.name, ...flagWords(topicOptions, operation.change)];
    case 'seek':
      return ['sub', 'seek', operation.name, '--to', operation.typed];
    case 'delete-topic':
      return ['topic', 'rm', operation.name];
    case 'purge-topic':
      return ['topic', 'purge', operation.name];
    case 'publish': {
      const { topic, path, message } = operation;
      return ['topic', 'publish', path === undefined ? topic : `${topic}/${path}`, ...messageWords(message)];
    }
    case 'send':
      return ['queue', 'send', operation.queue, ...messageWords(operation.message)];
    case 'read-from': {
      const { topic, from } = operation;
      return ['topic', 'read', topic, ...(from === 'newest' ? ['--newest'] : ['--from', String(from)])];
    }
    case 'create-user':
      return ['register', operation.name];
    case 'alter-user':
      return ['user', verbOf(operation.change), operation.name];
    case 'add-grant':
      return ['grant', 'add', operation.username, operation.pattern, ...rightWords(operation.rights)];
    case 'remove-grant':
      return ['grant', 'rm', operation.username, operation.pattern];
    case 'create-token': {
      const { lifetimeMs, name, pattern, rights } = operation;
      const scope = [...option('--for', pattern === '*' ? undefined : pattern), ...rightWords(rights)];
      return ['token', 'create', name, ...scope, ...duration('--expires', lifetimeMs)];
    }
    case 'remove-token':
      return ['token', 'rm', operation.id];
    case 'drain-node':
      return ['cluster', 'drain', operation.node];
    case 'undrain-node':
      return ['cluster', 'drain', operation.node, '--undo'];
    case 'move-leader':
      return ['cluster', 'lead', String(operation.partition), operation.node];
    default:
      return groupWords(operation);
  }
}

const rightWords = (rights: Rights): readonly string[] => rights.map((right) => `--${right}`);

function verbOf({ admin, disabled }: UserPatch): string {
  if (admin !== undefined) return admin ? 'promote' : 'demote';
  if (disabled !== undefined) return disabled ? 'disable' : 'enable';
  return 'passwd';
}

type GroupOperation = Extract<Operation, { readonly group: GroupName }>;

function groupWords(operation: GroupOperation): readonly string[] {
  const { kind, name } = operation.group;
  const to = (verb: string, ...rest: readonly string[]) => [kind === 'queue' ? 'queue' : 'sub', verb, name, ...rest];
  switch (operation.kind) {
    case 'delete-group':
      return to('rm');
    case 'pause':
    case 'resume':
      return to(operation.kind);
    case 'purge':
      return to('purge', ...(operation.scope === 'dead' ? ['--scope', 'dead'] : []));
    case 'receive':
      return to('receive', ...option('--count', String(operation.max)), ...duration('--lease', operation.leaseMs));
    case 'redrive':
      return to(
        'redrive',
        ...(operation.areAll ? [] : (operation.ids ?? [])),
        ...option('--search', operation.search),
        ...option('--rate', operation.rate),
      );
    case 'delete-messages':
      return to('delete', ...operation.ids);
    case 'settle':
      return to(operation.settlement.how, ...operation.messages.map(() => 'LEASE'), ...settlementWords(operation));
  }
}

function settlementWords({ settlement }: Extract<Operation, { kind: 'settle' }>): readonly string[] {
  switch (settlement.how) {
    case 'nack':
      return [...duration('--delay', settlement.delayMs), ...option('--error', settlement.error)];
    case 'reject':
      return option('--reason', settlement.reason);
    case 'extend':
      return duration('--by', settlement.leaseMs);
    default:
      return [];
  }
}

function messageWords(message: OutgoingMessage): readonly string[] {
  const { bytes, contentType } = message;
  const payload = Buffer.from(bytes).toString();
  const isObvious = contentType === recognisePayload(payload).contentType;
  const options = flagWords(messageOptions, { ...message, contentType: isObvious ? undefined : contentType });
  // A dash alone would be stdin.
  if (payload === '-' || payload.length > payloadLengthMax) return [...options, '--file', 'FILE'];
  return [...options, ...(payload.startsWith('-') ? ['--'] : []), payload];
}

function option(name: string, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [name, value];
}

function duration(name: string, ms: number | undefined): readonly string[] {
  return ms === undefined ? [] : [name, durationText(ms)];
}
