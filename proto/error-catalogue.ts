interface ErrorKind {
  /** The HTTP status of a response with this error. */
  readonly status: number;
  /** The command line's exit code for this error. */
  readonly exit: number;
  /** One sentence: what happened and what to do. */
  readonly sentence: string;
  /** The same request may succeed later without being changed. */
  readonly retryable: boolean;
}

const kind = (status: number, exit: number, sentence: string, retryable = false): ErrorKind => ({
  status,
  exit,
  sentence,
  retryable,
});

/**
 * Every error a client can meet: its stable code, HTTP status, exit code and sentence. Codes are
 * the contract; sentences may be improved, and `detail` in a response says more about the one case
 * at hand.
 * Exit codes: 1 failure, 2 usage, 3 partly done, 4 not found, 5 not allowed, 6 conflict, 7
 * unreachable, 8 nothing in time, 9 refused for now.
 */
export const errorCatalogue = {
  invalid_json: kind(400, 2, 'The body is not valid JSON.'),
  invalid_request: kind(400, 2, 'A field of the request is not valid.'),
  invalid_name: kind(
    400,
    2,
    'A name has 1 to 128 characters of A-Z a-z 0-9 . _ -, and `.` and `..` are not names.',
  ),
  invalid_address: kind(
    400,
    2,
    'An address begins with a topic. It has up to 128 levels between slashes and 1,024 bytes, without +, # and control characters.',
  ),
  invalid_filter: kind(
    400,
    2,
    'A filter begins with a topic or a wildcard, and has up to 128 levels between slashes; * or + alone stand for one level, # for any number of them.',
  ),
  invalid_search: kind(
    400,
    2,
    'The search is invalid. `chasqui queue browse --help` lists the terms.',
  ),
  invalid_start: kind(
    400,
    2,
    'The start of a subscription must be latest, earliest, a time in the past, or a list of offsets.',
  ),
  invalid_options: kind(400, 2, 'These options are not valid.'),
  invalid_cron: kind(400, 2, 'The cron expression is not valid.'),
  invalid_timezone: kind(
    400,
    2,
    'The time zone is not known; use an IANA name such as America/Lima or UTC.',
  ),
  forbidden_address: kind(
    400,
    2,
    'A webhook cannot call a loopback, private or link-local address, unless the nodes list it in --webhook-allow.',
  ),
  invalid_cursor: kind(400, 2, 'The cursor does not belong to this call; start again without it.'),
  invalid_message_id: kind(400, 2, 'A message id looks like 7-1234: its partition and its offset.'),
  expires_before_due: kind(
    400,
    2,
    'The message would expire before it is due: its time to live is shorter than its delay.',
  ),
  weak_password: kind(400, 2, 'A password has 8 to 1024 bytes.'),
  unauthenticated: kind(401, 5, 'Log in first: the call needs a valid access token.'),
  token_expired: kind(
    401,
    5,
    'The token has expired. Log in again, or create a new token if it is for a program.',
  ),
  invalid_token: kind(
    401,
    5,
    'The access token is not one that this cluster signed, or its session has ended.',
  ),
  invalid_credentials: kind(401, 5, 'The user name or the password is wrong.'),
  invalid_refresh_token: kind(401, 5, 'The refresh token is not valid any more; log in again.'),
  forbidden: kind(403, 5, 'Only the owner or an admin may do this.'),
  registration_closed: kind(403, 5, 'Registration is closed; ask an admin for an account.'),
  route_not_found: kind(
    404,
    4,
    'This path does not exist; /docs and /openapi.json list all paths.',
  ),
  queue_not_found: kind(404, 4, 'There is no queue of this name.'),
  topic_not_found: kind(404, 4, 'There is no topic of this name.'),
  subscription_not_found: kind(404, 4, 'There is no subscription of this name.'),
  schedule_not_found: kind(404, 4, 'There is no schedule of this name.'),
  user_not_found: kind(404, 4, 'There is no user of this name.'),
  client_not_found: kind(404, 4, 'No MQTT client with this id is connected or has a session.'),
  token_not_found: kind(404, 4, 'You have no token with this id.'),
  message_not_found: kind(404, 4, 'There is no such message.'),
  node_not_found: kind(404, 4, 'There is no node of this name.'),
  partition_not_found: kind(404, 4, 'There is no partition of this number.'),
  method_not_allowed: kind(405, 2, 'This path does not accept this HTTP method.'),
  request_timeout: kind(408, 8, 'The request timed out while arriving; try again.', true),
  queue_exists: kind(409, 6, 'A queue of this name exists already.'),
  topic_exists: kind(409, 6, 'A topic of this name exists already.'),
  subscription_exists: kind(
    409,
    6,
    'A subscription of this name exists already, with other filters or another start.',
  ),
  schedule_exists: kind(409, 6, 'A schedule of this name exists already.'),
  seek_in_progress: kind(
    409,
    6,
    'The subscription is still loading earlier messages or seeking; try again when it is done, or purge it.',
  ),
  topic_in_use: kind(409, 6, 'Subscriptions still read this topic.'),
  node_alone: kind(409, 6, 'The node is alone: no other node could take over its partitions.'),
  not_in_sync: kind(
    409,
    6,
    'The node cannot lead the partition: it is draining, or its replica is not in sync.',
  ),
  upgrade_needed: kind(
    409,
    6,
    'This needs a higher feature level than the cluster has; upgrade all its nodes first.',
  ),
  queue_not_empty: kind(409, 6, 'The queue still has messages.'),
  user_in_use: kind(409, 6, 'The user still owns something; hand it over or delete it first.'),
  user_exists: kind(409, 6, 'A user of this name exists already.'),
  stale_lease: kind(
    409,
    6,
    'The lease is no longer valid: it has expired, or the message was settled or delivered again.',
  ),
  not_leased: kind(409, 6, 'No consumer has leased the message, or not in this attempt.'),
  not_dead: kind(409, 6, 'The message is not a dead letter.'),
  not_acked: kind(
    409,
    6,
    'The message was not acked: it became a dead letter, expired or was dropped.',
  ),
  idempotency_key_reused: kind(409, 6, 'The Idempotency-Key was used before for another message.'),
  sequence_early: kind(
    409,
    6,
    'An earlier request of this producer has not arrived. Nothing was stored: repeat the open requests, oldest first.',
  ),
  sequence_gap: kind(409, 6, 'The producer left out a sequence number.'),
  sequence_stale: kind(
    409,
    6,
    'The sequence number is too old: the broker no longer remembers it.',
  ),
  unknown_producer: kind(
    409,
    6,
    'The broker no longer knows this producer; use a new producer id and start at sequence 0.',
  ),
  message_gone: kind(410, 4, 'The message is finished, and is too old to be in the history.'),
  result_gone: kind(
    410,
    4,
    'The message is finished, and its outcome and result are no longer kept. The queue option keepResultsMs keeps results longer.',
  ),
  result_too_large: kind(
    413,
    2,
    'A result has at most 64 KiB. Store larger data elsewhere and return its address.',
  ),
  payload_too_large: kind(
    413,
    2,
    'The message is larger than 4 MiB or than the maxBytes of its queue.',
  ),
  batch_too_large: kind(413, 2, 'A batch has at most 500 messages and 8 MiB.'),
  body_too_large: kind(413, 2, 'The request body is too large for this call.'),
  unsupported_media_type: kind(415, 2, 'Send the body as application/json.'),
  headers_too_large: kind(
    431,
    2,
    'A request may have at most 200 headers. With the request line, they may total 16 KiB.',
  ),
  too_many_requests: kind(
    429,
    9,
    'Too many requests; try again after the time in Retry-After.',
    true,
  ),
  queue_full: kind(
    429,
    9,
    'The queue has reached its maxLength or maxBytes; receive from it, or have its owner raise the limit.',
    true,
  ),
  quota_exceeded: kind(429, 9, "A user's quota is full.", true),
  limit_reached: kind(429, 9, 'A limit is reached; `detail` names it.', true),
  internal: kind(500, 1, 'The broker failed; search its log for this request id.'),
  partition_unavailable: kind(
    503,
    9,
    'The partition has no leader right now, or its store is unavailable; try again.',
    true,
  ),
  catalog_unavailable: kind(
    503,
    9,
    'The node cannot fetch the latest definitions at the moment; try again.',
    true,
  ),
  outcome_unknown: kind(
    503,
    9,
    'The outcome is not known: the request may still take effect.',
    true,
  ),
  not_enough_replicas: kind(
    503,
    9,
    'Too few replicas are available to store a message safely. Try again.',
    true,
  ),
  storage_full: kind(
    503,
    9,
    'The disk of the node is full; messages can still be received and settled.',
    true,
  ),
  storage_failed: kind(503, 9, 'The storage of the node failed and it is stopping.', true),
  shutting_down: kind(
    503,
    9,
    'The node is shutting down or not ready; use another or try again.',
    true,
  ),
  unreachable: kind(503, 7, 'No node could be reached.', true),
  timed_out: kind(504, 8, 'The response did not arrive in time.', true),
} as const satisfies Record<string, ErrorKind>;

export type ErrorCode = keyof typeof errorCatalogue;

/** Whether `text` is a known error code. A node of another version may send unknown ones. */
export function isErrorCode(text: string): text is ErrorCode {
  return Object.hasOwn(errorCatalogue, text);
}

/** The details of a refused login that clients recognise. */
export const loginDetails = {
  otherStore:
    'This login belongs to another store. The node at this address has other users and other data.',
  disabled: 'The user is disabled.',
  deleted: 'The user is deleted.',
  /** The code is `catalog_unavailable`, which the clients of all releases retry. */
  expiryInDoubt:
    'The token may have expired: the nodes do not agree on the time. Try again, or log in again and run chasqui why.',
  /** The node has only a refresh token, which does not tell who issued it. */
  unknown: 'This login is unknown here: it has ended, or it belongs to another store.',
} as const;
