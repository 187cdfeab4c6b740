// Checks the webhook options of queues and subscriptions. The log stores them together, as one field.
import { limits } from '../../proto/limits.ts';
import type { GroupOptions } from '../../proto/options.ts';
import { BrokerError } from '../core/broker-error.ts';
import { allowed } from '../core/catalog/allowed.ts';
import type { CatalogFold } from '../core/catalog/catalog-fold.ts';
import { type GroupRecord, groupOf } from '../core/catalog/catalog-record.ts';
import type { Actor } from '../core/catalog/may.ts';
import { concurrencyOf, type Webhook } from '../core/group/group-options.ts';
import { parseSecrets } from '../webhooks/signature.ts';
import type { Directory } from './directory.ts';
import { invalidField } from './input-checks.ts';

type WebhookPatch = { readonly [K in 'webhook' | 'webhookSecret' | 'webhookConcurrency']: GroupOptions[K] };

const secretHelp = 'Make one with: echo whsec_$(openssl rand -base64 32)';

/** Applies changed options to a webhook. Returns undefined if the queue or subscription has none afterwards. */
export function toWebhook(patch: WebhookPatch, before: Webhook | undefined): Webhook | undefined {
  const { webhook: url = before?.url, webhookSecret, webhookConcurrency } = patch;
  if (!url) {
    if (!webhookSecret && !webhookConcurrency) return undefined;
    throw new BrokerError('invalid_options', { detail: 'webhookSecret and webhookConcurrency need a webhook.' });
  }
  const parsed = /^https?:\/\/[^\s\p{C}]+$/iu.test(url) ? URL.parse(url) : null;
  if (parsed === null) throw invalidField('webhook', 'is not a URL that begins with https:// or http://');
  if (parsed.username || parsed.password) {
    throw invalidField('webhook', 'has a user name or password, which everyone who sees the options could read');
  }
  const secret = webhookSecret ?? before?.secret;
  if (!secret) throw new BrokerError('invalid_options', { detail: `A webhook needs a webhookSecret. ${secretHelp}` });
  if (parseSecrets(secret) === undefined) {
    throw invalidField('webhookSecret', 'is not whsec_ followed by 24 to 64 bytes in base64');
  }
  const concurrency = webhookConcurrency ?? before?.concurrency;
  return { url, secret, ...(concurrency ? { concurrency } : {}) };
}

/** The options of a webhook as clients see them. They never include the secret. */
export function shownWebhook(webhook: Webhook | undefined): Partial<GroupOptions> {
  if (webhook === undefined) return {};
  return { webhook: webhook.url, ...(webhook.concurrency && { webhookConcurrency: webhook.concurrency }) };
}

/** Throws unless the actor may set the webhook of the new definition `defined`. `before` is the current webhook. */
export function mustAllowWebhook(
  { catalog, webhookGuard }: Directory,
  actor: Actor,
  defined: Pick<GroupRecord, 'name' | 'owner' | 'options'> & { readonly filter?: string },
  before?: Webhook,
): void {
  const { webhook } = defined.options;
  if (webhook === undefined) return;
  if (webhook.url !== before?.url) {
    // Otherwise the right to change options would be enough to read the messages.
    allowed(catalog, actor, 'receive', groupOf(defined, 0, 0));
    if (webhookGuard.refuses(new URL(webhook.url))) throw new BrokerError('forbidden_address');
  }
  const added = concurrencyOf(webhook) - concurrencyOf(before);
  if (added <= 0 || totalConcurrency(catalog) + added <= limits.webhookRequestsMax) return;
  const detail = `The total concurrency of all webhooks is limited to ${limits.webhookRequestsMax} (webhookRequestsMax).`;
  throw new BrokerError('limit_reached', { detail });
}

function totalConcurrency({ queues, subscriptions }: CatalogFold): number {
  let total = 0;
  for (const { options } of [...queues.values(), ...subscriptions.values()]) total += concurrencyOf(options.webhook);
  return total;
}
