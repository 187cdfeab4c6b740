import { Type } from 'typebox';
import { exactObject } from '../../../../proto/http/common-schemas.ts';
import { EndedPoll, MessageStatus, MessageStatusQuery } from '../../../../proto/http/messages.ts';
import {
  EndQuery,
  EndsRequest,
  MessageEnd,
  MessageEnds,
} from '../../../../proto/http/wait-for-result-schemas.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { BrokerError } from '../../../core/broker-error.ts';
import { endJson, endsJson } from '../bodies/job-result-json.ts';
import { messageStatusJson } from '../bodies/message-json.ts';
import { MessageId, messageIdPattern, routeDefiner } from '../define-route.ts';
import {
  pollWithinBudget,
  readWithinBudget,
  responseBytesMax,
} from '../reserve-response-memory.ts';

const route = routeDefiner('messages');
const resultReaders = 'the sender of the message, or a user who may read the messages of its queue';
const MessageIdOrUuid = Type.String({
  ...MessageId,
  pattern: `${messageIdPattern}|^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`,
  description: "<partition>-<offset>, or the message's UUID, which SQS shows as MessageId",
});

/** The routes that look up messages by their ids, and wait for their ends. */
export const messageRoutes = [
  route('GET /v1/messages/:id', 'getMessage', {
    summary: 'A message and its state in each group',
    permission: `${resultReaders} or topic`,
    params: exactObject({ id: MessageIdOrUuid }),
    querystring: MessageStatusQuery,
    responses: { 200: { description: 'The message', schema: MessageStatus } },
    errors: ['invalid_message_id', 'message_not_found', 'message_gone'],
    handle: (edge, { identity, params, query: { history = false, payloadText } }, reply) =>
      readWithinBudget({ edge, identity, reply }, responseBytesMax.message, async (signal) =>
        messageStatusJson(
          await edge.router.messageStatus(identity, params.id, { history }, signal),
          payloadText,
        ),
      ),
  }),

  route('GET /v1/messages/:id/end', 'waitForMessage', {
    summary: 'Wait until a message of a queue has ended, and get its result',
    description:
      'Long polling: waits up to `waitMs` until the message is acked, dead, expired or dropped. After a 204, poll again.',
    permission: resultReaders,
    params: exactObject({ id: MessageId }),
    querystring: EndQuery,
    responses: {
      200: { description: 'It has ended', schema: MessageEnd },
      204: { description: 'It has not ended yet' },
    },
    errors: ['invalid_message_id', 'message_not_found', 'result_gone', 'limit_reached'],
    handle: async (
      { router, waiting },
      { identity, params, query: { waitMs = 0, base64 } },
      reply,
    ) => {
      using call = waiting.begin(reply, identity, waitMs);
      const { ends, refused } = await router.messageEnds(
        identity,
        { ids: [params.id], waitMs },
        call.signal,
      );
      if (refused[0]) {
        throw new BrokerError(refused[0].error.code, refused[0].error);
      }
      if (ends[0]) {
        return Buffer.from(endJson(ends[0], base64));
      }
      reply.code(204);
      return undefined;
    },
  }),

  route('POST /v1/messages/ends', 'waitForMessages', {
    summary: 'Wait until one of many messages has ended, and get the results',
    description:
      'Returns the messages that have ended. If none has, waits up to `waitMs` for one. `refused` lists the ids with `message_not_found` or `result_gone`. Ask again for the ids that are in neither list.',
    permission: resultReaders,
    body: EndsRequest,
    responses: { 200: { description: 'The messages that have ended', schema: MessageEnds } },
    errors: ['invalid_message_id', 'limit_reached'],
    writes: false,
    handle: async (edge, { identity, body: { base64, waitMs = 0, ...query } }, reply) => {
      using call = edge.waiting.begin(reply, identity, waitMs);
      return await pollWithinBudget(
        { edge, identity, reply },
        {
          waitMs,
          poll: (ms) => edge.router.messageEnds(identity, { ...query, waitMs: ms }, call.signal),
          bytesOf: ({ ends }) => sumOf(ends, ({ result }) => result?.payload.length ?? 0),
          toJson: (ends) => Buffer.from(endsJson(ends, base64)),
        },
      );
    },
  }),

  route('DELETE /v1/polls/:id', 'endPoll', {
    summary: 'Cancel a waiting receive call (a long poll)',
    description:
      'The id is the header `Chasqui-Poll` of the receive call, or else its `X-Request-Id`. Ask the node that got that call. Then read its response, and release the messages in it: they were already in flight.',
    permission: 'any signed-in user, for the calls of the same session or token',
    params: exactObject({
      id: Type.String({ minLength: 1, maxLength: 100, examples: ['poll-1'] }),
    }),
    responses: {
      200: { description: 'Whether such a call was waiting at this node', schema: EndedPoll },
    },
    writes: false,
    handle: ({ waiting }, { identity, params }, reply) => {
      const ended = waiting.end(identity, params.id);
      // Behind a load balancer, only a new connection can reach another node.
      if (!ended) {
        reply.header('connection', 'close');
      }
      return { ended };
    },
  }),
];
