// Checks the webhook options of queues and subscriptions. The log stores them together, as one
// field.

import { limits } from '../../../proto/limits.ts';
import type { GroupOptions } from '../../../proto/options.ts';
import { webhookHeadersProblem } from '../../../proto/shared/text/webhook-headers.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { authorized } from '../../core/catalog/access/require-access.ts';
import { maySetWebhook, webhookStopReason } from '../../core/catalog/access/webhook-permissions.ts';
import { type GroupRecord, groupRecordOf } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { concurrencyOf, type Webhook } from '../../core/groups/group-options.ts';
import type { NodeRuntime } from '../../runtime/node-runtime.ts';
import type { AddressGuard } from '../../webhook-security/address-guard.ts';
import { parseSecrets } from '../../webhook-security/signature.ts';
import { invalidField } from '../input-checks.ts';

type WebhookPatch = { readonly [K in keyof GroupOptions & `webhook${string}`]: GroupOptions[K] };

/** Stands for the path and query of a URL that the caller may not see. */
export const hiddenPath = '/…';
const secretHelp = 'Make one with: echo whsec_$(openssl rand -base64 32)';

/**
 * Applies changed options to a webhook. Returns undefined if the queue or subscription has none
 * afterwards.
 */
export function toWebhook(patch: WebhookPatch, before: Webhook | undefined): Webhook | undefined {
  const {
    webhook: url = before?.url,
    webhookSecret,
    webhookConcurrency,
    webhookHeaders = {},
  } = patch;
  if (!url) {
    if (!webhookSecret && !webhookConcurrency && !Object.keys(webhookHeaders)[0]) {
      return undefined;
    }
    throw new BrokerError('invalid_options', {
      detail: 'The other webhook options need a webhook. Give its URL.',
    });
  }
  const parsed = /^https?:\/\/[^\s\p{C}]+$/iu.test(url) ? URL.parse(url) : null;
  if (parsed === null) {
    throw invalidField('webhook', 'is not a URL that begins with https:// or http://');
  }
  if (parsed.username || parsed.password) {
    throw invalidField('webhook', 'has a user name or password');
  }
  if (url === parsed.origin + hiddenPath) {
    throw invalidField('webhook', 'is a shortened URL: give the whole one');
  }
  const secret = webhookSecret ?? before?.secret;
  if (!secret) {
    throw new BrokerError('invalid_options', {
      detail: `A webhook needs a webhookSecret. ${secretHelp}`,
    });
  }
  if (parseSecrets(secret) === undefined) {
    throw invalidField('webhookSecret', 'is not whsec_ followed by 24 to 64 bytes in base64');
  }
  return {
    ...before,
    url,
    secret,
    concurrency: webhookConcurrency ?? before?.concurrency ?? 0,
    headers: toHeaders(patch, before),
  };
}

/**
 * Returns a webhook's headers after a change. A new URL gets no old ones: its server would reveal
 * them.
 */
function toHeaders({ webhook: url, webhookHeaders }: WebhookPatch, before: Webhook | undefined) {
  const problem = webhookHeadersProblem(webhookHeaders);
  if (problem) {
    throw invalidField('webhookHeaders', problem);
  }
  if (webhookHeaders) {
    return Object.entries(webhookHeaders).map(([name, value]) => ({ name, value }));
  }
  if (!before?.headers || !url || url === before.url) {
    return before?.headers ?? [];
  }
  throw invalidField(
    'webhookHeaders',
    'must be given again for a new URL, or be {} (--webhook-header none)',
  );
}

/** The options of a webhook as clients see them. They never include the secret or the headers. */
export function shownWebhook(webhook: Webhook | undefined): Partial<GroupOptions> {
  if (webhook === undefined) {
    return {};
  }
  return {
    webhook: webhook.url,
    ...(webhook.concurrency && { webhookConcurrency: webhook.concurrency }),
  };
}

/**
 * Checks the webhook of the new definition `defined`, and returns the definition with the user who
 * set the URL. `before` is the current webhook. An actor who may set the URL takes the webhook over
 * by giving the same URL again.
 */
export function withCheckedWebhook<D extends Pick<GroupRecord, 'name' | 'owner' | 'options'>>(
  {
    state,
    webhookGuard,
    runtime,
  }: { state: CatalogState; webhookGuard: AddressGuard; runtime: NodeRuntime },
  actor: Actor,
  defined: D,
  patch: Partial<GroupOptions>,
  before?: Webhook,
): D {
  const { webhook } = defined.options;
  if (webhook === undefined) {
    return defined;
  }
  const record = { ...groupRecordOf(defined, 0, 0), ...defined };
  const isNewUrl = webhook.url !== before?.url;
  // Headers can choose the account that gets the messages, so they need the same permissions as the
  // URL.
  if (isNewUrl || patch.webhookHeaders) {
    authorized(state, actor, 'receive', record);
  }
  if (isNewUrl && webhookGuard.refuses(new URL(webhook.url))) {
    throw new BrokerError('forbidden_address');
  }
  const added = concurrencyOf(webhook) - concurrencyOf(before);
  if (added > 0 && totalConcurrency(state) + added > limits.webhookRequestsMax) {
    const detail = `The total concurrency of all webhooks is limited to ${limits.webhookRequestsMax} (webhookRequestsMax).`;
    throw new BrokerError('limit_reached', { detail });
  }
  // New headers alone do not restart a stopped webhook: somebody must check its URL first.
  const takesOver =
    patch.webhook || (patch.webhookHeaders && !webhookStopReason(state, record, runtime.now));
  const setsUrl = isNewUrl || (takesOver && maySetWebhook(state, actor, record));
  if (!setsUrl) {
    return defined;
  }
  const setter = { setBy: actor.user, token: actor.token?.id };
  return { ...defined, options: { ...defined.options, webhook: { ...webhook, ...setter } } };
}

function totalConcurrency({ queues, subscriptions }: CatalogState): number {
  let total = 0;
  for (const { options } of [...queues.values(), ...subscriptions.values()]) {
    total += concurrencyOf(options.webhook);
  }
  return total;
}
