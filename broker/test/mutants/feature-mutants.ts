import type { Mutant } from './mutant.ts';

/** Bugs in MQTT sessions, webhooks, results, key order and recovery. */
export const featureMutants: readonly Mutant[] = [
  {
    name: 'sessions: overlapping filters deliver a message twice',
    find: 'matches.length === 1 ? matches : [...new Set(matches)]',
    replace: 'matches',
    killer: { test: 'session/inboxes.test' },
  },
  {
    name: 'sessions: a connection that was taken over can still ack',
    find: 'if (epoch !== this.epoch || (sequence ?? 0) <= this.#sequence) return [];',
    replace: 'if ((sequence ?? 0) <= this.#sequence) return [];',
    killer: { test: 'session/inboxes.test' },
  },
  {
    name: 'sessions: after a restart, waiting messages may be pruned',
    find: 'for (const { offset } of inbox.list()) this.#hold(offset, 1);',
    replace: 'for (const { offset } of inbox.sent.values()) this.#hold(offset, 1);',
    killer: { test: 'session/inboxes.test' },
  },
  {
    name: 'sessions: a client reconnects before its will is published',
    find: 'if (isWillOpen && (entry.cleanStart || owesWill(previous, now)))',
    replace: 'if (isWillOpen && entry.cleanStart)',
    killer: { test: 'session/client-record.test' },
  },
  {
    name: 'sessions: a QoS 2 message that is repeated before its commit is stored twice',
    find: 'uncommitted?.incoming.get(message.packetId!) ?? inbox?.incoming.get(message.packetId!)',
    replace: 'inbox?.incoming.get(message.packetId!)',
    killer: { test: '/client-sessions.test' },
  },
  {
    name: 'webhooks: a redirect counts as delivered',
    find: 'if (status >= 200 && status < 300) { this.#works();',
    replace: 'if (status >= 200 && status < 400) { this.#works();',
    killer: { test: '/target-health.test' },
  },
  {
    name: 'webhooks: an outage uses up delivery attempts',
    find: 'return { nack: [{ lease, delayMs, error, temporary: true }] };',
    replace: 'return { nack: [{ lease, delayMs, error }] };',
    killer: { test: '/target-health.test' },
  },
  {
    name: 'webhooks: two subscriptions push a message with the same id',
    find: '{ id: group, kind, name, options }: GroupRecord,',
    replace: '{ kind, name, options, group = 0 }: GroupRecord & { group?: number },',
    killer: { test: 'webhooks/request-headers.test' },
  },
  {
    name: 'webhooks: the signature does not cover the body',
    find: '.update(body).digest(',
    file: 'webhooks/',
    replace: '.digest(',
    killer: { test: 'webhooks/request-headers.test' },
  },
  {
    // The killer must open no connection, because the guard is broken while it runs.
    name: 'webhooks: a private address passes in its NAT64 or mapped form',
    find: '(isUnicast(destination) && !isSpecial(destination))',
    replace: '(isUnicast(destination) && !isSpecial(address))',
    killer: { test: '/address-guard.test' },
  },
  {
    name: "results: a token reads the results of its user's other tokens",
    find: 'sender === actor.user && (actor.scope === undefined || isSameToken)',
    replace: 'sender === actor.user',
    killer: { test: 'http/results.test' },
  },
  {
    name: 'results: a right that is revoked during a wait still shows the result',
    find: 'return shownTo(directory, actor, partition, signal.aborted ? [] : reports);',
    replace:
      'return shownTo(directory, actor, partition, signal.aborted ? [] : reports.map((one) => ({ ...one, origin: undefined })));',
    killer: { test: 'http/results.test' },
  },
  {
    name: 'results: everyone reads the results of a deleted private queue',
    find: 'return isSender || (actor.admin && actor.scope === undefined);',
    replace: 'return isSender || actor.scope === undefined;',
    killer: { test: 'http/results.test' },
  },
  {
    name: 'results: a search that stops at its size limit reports messages as dropped',
    find: "isPartial ? 'pending' : endWithoutEntry(source.log, queue, from)",
    replace: 'endWithoutEntry(source.log, queue, from)',
    killer: { test: 'http/results.test' },
  },
  {
    name: 'results: a result is stored for the first message of its request',
    find: 'batch.results.push({ ...result, offset: lease.offset });',
    replace: 'batch.results.push({ ...result, offset: batch.leases[0]!.offset });',
    killer: { test: 'http/results.test' },
  },
  {
    name: 'key order: a message that waits for its retry is overtaken',
    find: "return message.state === 'ready' || message.state === 'retrying';",
    replace: "return message.state === 'ready';",
    killer: { test: 'partition/delivery-options.test' },
  },
  {
    name: 'key order: a redriven message jumps ahead of its key',
    find: "const joins = before.state === 'delayed' || before.state === 'dead';",
    replace: "const joins = before.state === 'delayed';",
    killer: { test: 'partition/delivery-options.test' },
  },
  {
    name: 'key order: after a restart, the messages of a key are delivered together',
    find: 'all.filter((at) => !isScheduled[at] && !isBlocked[at])',
    replace: 'all.filter((at) => !isScheduled[at])',
    killer: { test: 'partition/delivery-options.test' },
  },
  {
    name: 'key order: the third message of a key is never delivered',
    find: 'if (hasSecond) this.blocking.set([firstOffset]);',
    replace: 'if (hasSecond && offset < 0) this.blocking.set([firstOffset]);',
    killer: { test: 'partition/delivery-options.test' },
  },
  {
    name: 'key order: delayed messages join their key in the order of sending',
    find: 'messages.toSorted((a, b) => a.at - b.at)',
    file: 'indexed-messages',
    replace: 'messages.toSorted((a, b) => a.offset - b.offset)',
    killer: { test: 'partition/delivery-options.test' },
  },
  {
    name: 'recovery: a doubtful copy counts towards a safe verdict',
    find: 'isDamaged(store) || store.note.doubtful.includes(partition)',
    replace: 'isDamaged(store)',
    killer: { test: '/plan-recovery.test' },
  },
  {
    name: 'recovery: a newer copy wins although it lacks committed entries',
    find: 'Number(b.isComplete) - Number(a.isComplete) || compareLogs(b.served, a.served)',
    replace: 'compareLogs(b.served, a.served)',
    killer: { test: '/choose-copy.test' },
  },
  {
    name: 'recovery: a store joins records that are older than its epochs',
    find: 'currentEpoch > epochOf(partition)',
    replace: 'currentEpoch > epochOf(partition) + 1',
    killer: { test: '/judge-store.test' },
  },
  {
    name: 'recovery: a partition is revived although its in-sync copy has come back',
    find: '!lost.includes(one) || epochOf(view, one) !== epochOf(before, one)',
    replace: '!lost.includes(one)',
    killer: { test: '/recover-cluster.test' },
  },
  {
    name: 'recovery: a doubtful copy is deleted before another node serves the partition',
    find: 'led.some((one) => one.partition === partition && one.leaderEpoch === record.leaderEpoch)',
    replace: 'led.some((one) => one.partition === partition)',
    killer: { test: '/replace-doubtful.test' },
  },
];
