// A case for each row in the tables of causes. every-cause.gate.test.ts takes it through the
// commands and the screen.
import type { ClusterView } from '../../../../broker/router/cluster/cluster-view.ts';
import type { ClusterHealth } from '../../../../proto/shared/diagnosis/cause-definition.ts';
import type { GroupHealth } from '../../../../proto/shared/diagnosis/groups/health-facts.ts';

export const now = Date.parse('2030-01-01T12:00:00Z');
const since = now - 120_000;

/** The text of every fact that only a reader of the messages may see. */
export const secret = 'hush';

/** The facts of a queue that keeps up. */
export const calmQueue: GroupHealth = {
  now,
  counts: { ready: 0, dead: 0 },
  rates: { inPerSecond: 0, outPerSecond: 0 },
  options: { leaseMs: 30_000 },
  consumers: 1,
  paused: false,
  symptoms: {},
};

interface QueueCase {
  /** The facts in which the queue differs from a calm one. */
  readonly health: Partial<GroupHealth>;
  /** The sentence of its only finding. */
  readonly says: string;
}

const counts = { ready: 50, dead: 0 };
const held = { consumer: 'ana', message: '1-1', since };

export const queueCases: Readonly<Record<string, QueueCase>> = {
  no_leader: {
    health: { symptoms: { noLeader: { partition: 1 } } },
    says: 'No leader: partition 1 cannot accept or deliver messages.',
  },
  not_enough_copies: {
    health: { symptoms: { lacksCopies: { partition: 1, since } } },
    says: 'Not enough replicas: partition 1 refuses new messages.',
  },
  full: {
    health: { symptoms: { full: { limit: 'maxLength', used: 50, max: 50 } } },
    says: 'Full: 50 of 50 messages, so new messages are refused.',
  },
  quota_full: {
    health: {
      symptoms: { quotaFull: { user: 'ana', max: 9, since, filler: undefined, dropped: 3 } },
    },
    says: 'Full quota: ana is charged for this group, and the quotas of all members are full. It drops its oldest messages: 3 so far.',
  },
  webhook_stopped: {
    health: { symptoms: { webhookStopped: { owner: 'ana' } } },
    says: 'Webhook stopped: the owner ana is disabled or may not read the messages.',
  },
  webhook_down: {
    health: {
      counts,
      symptoms: { webhookDown: { host: 'shop.example', error: 'HTTP 503', since } },
    },
    says: 'Webhook down: HTTP 503. 50 waiting for shop.example.',
  },
  dead_letters_full: {
    health: {
      symptoms: {
        deadLetterUse: [
          { dead: 60, max: 100 },
          { dead: 105, max: 100 },
        ],
      },
    },
    says: 'Delivery has stopped: 105 dead letters, and the limit is 100.',
  },
  dead_letters_filling: {
    health: { symptoms: { deadLetterUse: [{ dead: 60, max: 100 }] } },
    says: 'Delivery will stop at 100 dead letters, and there are 60.',
  },
  dead_not_moved: {
    health: { symptoms: { notMoved: { target: 'morgue', reason: 'setter_has_no_right' } } },
    says: 'Dead letters cannot move to morgue: the user who set --dead-to has lost the permission.',
  },
  lease_too_short: {
    health: {
      options: { leaseMs: 5_000 },
      symptoms: {
        tries: [
          {
            failed: 5,
            acked: 5,
            recent: { failed: 25, acked: 25, lost: 0 },
            hasAcked: true,
            ackedEver: 25,
            isReturned: false,
            errors: [],
          },
        ],
        lateAcks: [{ count: 6, runMs: 8_020, leaseMs: 5_000 }],
      },
    },
    says: 'Jobs outlast their lease: they take up to 8s, but the lease ends after 5s, so 6 acks came late.',
  },
  failing: {
    health: {
      retrying: 20,
      symptoms: {
        tries: [
          {
            failed: 5,
            acked: 5,
            recent: { failed: 25, acked: 25, lost: 0 },
            hasAcked: true,
            ackedEver: 25,
            isReturned: false,
            errors: [secret],
          },
        ],
      },
    },
    says: `Failing: ${secret}. 50% of recent attempts failed, 20 waiting for a retry.`,
  },
  dead_letters: {
    health: { counts: { ready: 0, dead: 1 }, symptoms: { lastDead: { since, error: secret } } },
    says: `1 dead letter: ${secret}.`,
  },
  sick_node: {
    health: {
      counts,
      rates: { inPerSecond: 40, outPerSecond: 4 },
      symptoms: { sickness: { kind: 'store_slow', node: 'n3', writeMs: 250 } },
    },
    says: 'The store of n3 is slow, so sends and acks are delayed. 50 waiting.',
  },
  paused: { health: { counts, paused: true }, says: 'Paused, 50 waiting.' },
  webhook_waiting: {
    health: { counts, symptoms: { webhookWaiting: { node: 'n1', max: 256 } } },
    says: 'Webhook waits for a connection: all 256 on n1 are in use. 50 waiting.',
  },
  dead_letters_wait: {
    health: { counts, consumers: 0, symptoms: { holdsDeadLetters: true } },
    says: 'Holds dead letters of other queues: 50 waiting.',
  },
  no_consumers: {
    health: { counts, consumers: 0, oldestAt: since },
    says: 'No consumers, 50 waiting, oldest 2m.',
  },
  deadlock: {
    health: {
      counts,
      symptoms: { awaited: { message: '1-2' }, held: { ...held, since: now - 9_000 } },
    },
    says: 'Possible deadlock: a caller waits for job 1-2, while job 1-1 has run for 9s.',
  },
  held_too_long: {
    health: { symptoms: { held, holders: { '1-1': secret } } },
    says: `${secret} has held 1-1 for 2m.`,
  },
  blocked_key: {
    health: {
      counts: { ready: 7, dead: 0 },
      symptoms: { blocked: { message: '1-1', attempts: 1, blocks: 7 }, keys: { '1-1': secret } },
    },
    says: `Blocked key "${secret}": 1-1 waits for a retry, with 7 waiting behind it.`,
  },
  postponed: {
    health: {
      postponed: 9,
      symptoms: {
        postponeRule: { search: secret, rate: '5/s', by: 'ana', since, until: now + 60_000 },
      },
    },
    says: `9 postponed: matches of ${secret} run at 5/s. ana set this rule. It ends in 1m.`,
  },
  on_hold: {
    health: {
      counts,
      symptoms: {
        limit: 'hold',
        hold: {
          since,
          until: now + 25_000,
          worker: secret,
          message: '1-1',
          retrying: 0,
          ready: 50,
        },
      },
    },
    says: `On hold: ${secret} holds delivery for another 25s, 50 waiting.`,
  },
  key_at_limit: {
    health: {
      counts,
      symptoms: {
        limit: 'maxLeasedPerKey',
        fullKey: { message: '1-1', max: 2 },
        keys: { '1-1': secret },
      },
    },
    says: `Key "${secret}" is at its limit of 2 leased, so its other messages wait.`,
  },
  rate_limited: {
    health: { counts, options: { leaseMs: 30_000, rate: '5/s' }, symptoms: { limit: 'rate' } },
    says: 'Rate limit 5/s is used up, 50 waiting.',
  },
  key_rate_limited: {
    health: {
      counts,
      options: { leaseMs: 30_000, ratePerKey: '100/h' },
      symptoms: {
        limit: 'ratePerKey',
        exhaustedKey: { message: '1-1', keyReady: 40, opensInMs: 120_000 },
        keys: { '1-1': secret },
      },
    },
    says: `Key "${secret}" has used up --rate-per-key 100/h, 40 waiting (50 of all keys).`,
  },
  key_rates_cut: {
    health: { symptoms: { keyRatesCut: { partition: 1, since, max: 1_000 } } },
    says: 'Over 1,000 keys in one partition: the least recently used can exceed --rate-per-key.',
  },
  falling_behind: {
    health: { counts, rates: { inPerSecond: 40, outPerSecond: 4 } },
    says: 'Falling behind: in 40/s, out 4/s.',
  },
  expiring: {
    health: {
      counts,
      options: { leaseMs: 30_000, ttlMs: 130_000 },
      symptoms: { waiting: { since, isArriving: false, isDraining: true } },
    },
    says: 'About to expire: 50 waiting, the first expires in 10s.',
  },
  kept_ids_cut: {
    health: {
      symptoms: { keptIdsCut: { partition: 1, since, keptMs: 20_000, limit: 'queueResults' } },
    },
    says: 'The ids and results of finished jobs were kept for only 20s, because the queue had 1,000,000 results.',
  },
  results_cut: {
    health: {
      symptoms: { resultsCut: { partition: 1, since, keptMs: 20_000, limit: 'partitionResults' } },
    },
    says: 'Results were kept for only 20s, because the partition had 4,000,000 results.',
  },
  dedup_full: {
    health: { symptoms: { forgetsIds: { partition: 1, since, earlyMs: 60_000 } } },
    says: 'Too many dedup ids: they are forgotten 1m early.',
  },
  messages_lost: {
    health: { symptoms: { lost: [{ expired: 50, dropped: 1, lastAt: since }] } },
    says: 'Deleted: 50 messages expired and 1 message dropped at a size limit, the last 2m ago.',
  },
  keeping_up: { health: {}, says: '0 ready, 0 leased, in 0/s, out 0/s.' },
};

interface NodeCase {
  /** The facts in which the cluster differs from a healthy one, and those of its third node. */
  readonly cluster?: Partial<ClusterHealth> | Pick<ClusterView, 'partitions'>;
  readonly n3?: Partial<ClusterHealth['nodes'][number]>;
  /** The title of its only cause. */
  readonly says: string;
}

const series = { outages: 4, lostMs: 8_000, withinMs: 20_000 };

const validTo = '2030-01-08T12:00:00.000Z';

/** A healthy partition on n2 and n3. */
export const calmPartition = {
  partition: 0,
  leader: 'n2',
  replicas: ['n2', 'n3'],
  inSync: ['n2', 'n3'],
  minInSync: 1,
  lag: [0, 0],
  leaderEpoch: 1,
  highWatermark: 5,
  logEnd: 5,
  refusesSends: false,
};

/** Three healthy nodes in these zones. */
const nodesIn = (zones: string) =>
  [...zones].map((zone, index) => ({
    name: `n${index + 1}`,
    address: '',
    version: '1',
    zone,
    live: true,
    draining: false,
    unreachable: [],
    leads: 0,
    replicas: 0,
  }));

export const nodeCases: Readonly<Record<string, NodeCase>> = {
  node_down: { n3: { live: false }, says: 'n3 does not respond' },
  node_cut_off: { n3: { cutOff: true }, says: 'n3 is cut off' },
  node_stopped: { n3: { live: false, stopped: true }, says: 'n3 is stopped' },
  disk_full: { n3: { freeBytes: 0 }, says: 'The disk of n3 is full' },
  link_broken: { n3: { unreachable: ['n2'] }, says: 'The link between n2 and n3 is broken' },
  store_hung: {
    n3: { problems: [{ kind: 'store_hung', waitedMs: 9_000 }] },
    says: 'The store of n3 hangs',
  },
  node_pauses: { n3: { problems: [{ kind: 'node_pauses', ...series }] }, says: 'n3 keeps pausing' },
  link_flaps: {
    n3: { problems: [{ kind: 'link_flaps', peer: 'n2', ...series }] },
    says: 'The link between n2 and n3 comes and goes',
  },
  store_slow: {
    n3: { problems: [{ kind: 'store_slow', writeMs: 250 }] },
    says: 'The store of n3 is slow',
  },
  clock_wrong: {
    n3: { problems: [{ kind: 'clock_wrong', aheadMs: 45_000 }] },
    says: 'The clock of n3 is wrong',
  },
  clocks_differ: {
    n3: { problems: [{ kind: 'clocks_differ', peer: 'n2', apartMs: 45_000 }] },
    says: 'The clocks of n2 and n3 differ',
  },
  coordinator: {
    cluster: { coordinatorServers: [{ up: true }, { up: true }, { up: false }] },
    says: '1 of 3 ZooKeeper servers is down',
  },
  memory_used_up: {
    n3: { usedUpBudgets: ['uploads'] },
    says: `A user's share of the memory budget "uploads" of n3 is used up`,
  },
  no_leader: {
    cluster: { partitions: [{ ...calmPartition, leader: '' }] },
    says: 'No leader',
  },
  not_enough_copies: {
    cluster: { partitions: [{ ...calmPartition, inSync: ['n2'], minInSync: 2 }] },
    says: 'Not enough replicas',
  },
  copies_missing: {
    cluster: { partitions: [{ ...calmPartition, inSync: ['n2'] }] },
    says: 'Replicas are missing',
  },
  node_overloaded: { n3: { overloaded: true }, says: 'n3 is overloaded, and refuses some sends' },
  disk_low: { n3: { freeBytes: 2e8 }, says: 'n3 is low on disk space' },
  certificate_expires: {
    n3: { expiries: [{ kind: 'certificate', usedBy: '--tls-cert', validTo }] },
    says: 'A certificate in --tls-cert of n3 is valid only until 2030-01-08',
  },
  token_expires: {
    n3: { expiries: [{ kind: 'token', usedBy: 'a client', name: 'shop', user: 'ana', validTo }] },
    says: 'The token shop of ana is valid only until 2030-01-08',
  },
  zone_risk: {
    cluster: { nodes: nodesIn('baa'), partitions: [calmPartition] },
    says: 'Losing zone a would stop the catalog',
  },
  zone_missing: { n3: { zone: 'a' }, says: 'node1 and n2 have no zone' },
  coordinator_zone_risk: {
    cluster: {
      nodes: nodesIn('abc').map((node) => ({
        ...node,
        address: node.zone === 'a' ? 'http://127.0.0.1:0' : '',
      })),
      partitions: [calmPartition],
      coordinatorServers: [{ address: '127.0.0.1:0', up: true }, { up: true }],
    },
    says: 'Losing zone a would stop ZooKeeper',
  },
  replica_diverged: {
    n3: { cutOff: true },
    cluster: {
      partitions: [
        {
          ...calmPartition,
          inSync: ['n2'],
          catchUps: [{ node: 'n3', stalledMs: 90_000, stopped: 'diverged' }],
        },
      ],
    },
    says: 'n3 has confirmed messages that are missing on n2',
  },
  replica_stalled: {
    cluster: {
      partitions: [
        {
          ...calmPartition,
          inSync: ['n2'],
          target: ['n3'],
          catchUps: [{ node: 'n3', remainingBytes: 5_000, stalledMs: 90_000 }],
        },
      ],
    },
    says: 'The move of partition 0 to n3 is stalled',
  },
};
