/**
 * The subjects of the release tests. A file belongs to the first subject that matches its path.
 *
 * The subjects are also the parts in which the whole tier runs. So each has a job in the daily
 * workflow, and a subject that outgrows its budget must be split.
 */
const patterns = {
  upgrades: /\/compat\//,
  diagnosis: /diagnosis|incident/,
  faults: /\/faults\//,
  recovery: /\/recovery\/|\/failure-matrix\//,
  year: /\/deploy\/year/,
  backups: /\/deploy\/(?:failures|backup-and-restore)/,
  deployment: /three-servers|one-to-three|deploy-cluster|systemd/,
  operations: /\/deploy\/|\/commands\/(?:up|serve)\/|up-cluster|integration\/start/,
  packages: /\/test\/release\/|^examples\/|plugins/,
  manual: /guides|tutorial|bullmq-port/,
  'database-outages': /database-(?:groups|outages|replicas|standby)/,
  storage: /^storage-adapters\/|storage|database|(?:full|only)-disk|\/aging\//,
  protocols: /mqtt|mosquitto|sqs|webhooks|listeners/,
  security: /\/attacks\/|\/auth\/|\/fuzz\/|closed-broker|replace-key|certificates/,
  simulation: /\/simulation\/|\/test\/jobs\//,
  sdk: /^tui\/(?:client|testing)\//,
  terminal: /^(?:tui|docs)\//,
  load: /\/bench\/|large-responses|long-reads|many-viewers/,
  cluster: /^/,
};

export type Subject = keyof typeof patterns;

export const subjects = Object.keys(patterns) as Subject[];

export const subjectOf = (source: string): Subject =>
  subjects.find((subject) => patterns[subject].test(source))!;
