// The causes for certificates and tokens that expire soon. Each node's `CredentialExpiryMonitor`
// decides what is soon, for events and metrics too. cause-definition.ts explains a row.

import { type ClusterHealth, defineNodeCause, type NodeCauseRow } from '../cause-definition.ts';
import { checkNodesAdvice } from './unhealthy-node-causes.ts';

const expiriesOf = (wanted: string, { expiries = [] }: ClusterHealth['nodes'][number]) =>
  expiries.filter(({ kind }) => kind === wanted).map(({ kind: _, ...facts }) => facts);

const validWords = (validTo = ''): string => `is valid only until ${validTo.slice(0, 10)}`;

export const expiryRows: readonly NodeCauseRow[] = [
  defineNodeCause({
    cause: 'certificate_expires',
    severity: 'warning',
    meaning:
      "A node's [certificate](../troubleshooting.md#a-certificate-expires) expires within 30 days, or has expired.",
    find: ({ nodes }) =>
      nodes.flatMap((node) =>
        expiriesOf('certificate', node).map(({ usedBy, validTo }) => ({
          node: node.name,
          usedBy,
          validTo,
        })),
      ),
    facts: { node: 'public', usedBy: 'public', validTo: 'public' },
    identity: ({ node, usedBy }) => `certificate ${node} ${usedBy}`,
    title: ({ node, usedBy, validTo }) =>
      `A certificate in ${usedBy} of ${node} ${validWords(validTo)}`,
    short: () => 'certificate expires',
    advise: () =>
      checkNodesAdvice(
        'Replace the certificate and its key, and restart the node unless it reports certificate_renewed. If provision.sh set the node up, run that script instead.',
      ),
  }),
  defineNodeCause({
    cause: 'token_expires',
    severity: 'warning',
    meaning:
      'A [token in use](../troubleshooting.md#a-token-expires) expires soon, or has ended. Only admins and its user see this cause. It updates every minute.',
    find: ({ nodes }) => nodes.flatMap((node) => expiriesOf('token', node)),
    facts: { name: 'public', user: 'public', usedBy: 'public', validTo: 'public' },
    identity: ({ name, user, usedBy }) => `token ${user} ${name ?? usedBy}`,
    title: ({ name, user, validTo }) =>
      name === undefined
        ? 'A token in use has ended'
        : `The token ${name} of ${user} ${validWords(validTo)}`,
    short: () => 'token expires',
    details: ({ usedBy }) => [`It is used by ${usedBy}.`],
    advise: () => ({
      look: ['token', 'ls'],
      text: 'Replace it with a new token, and delete the old one.',
    }),
  }),
];
