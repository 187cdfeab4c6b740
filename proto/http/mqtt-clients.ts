import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  ListQuery,
  optionalBoolean,
  optionalInteger,
  optionalString,
  PageQuery,
  PartialPagePosition,
} from './common-schemas.ts';
import { Username } from './users.ts';

const nameLengthMax = 1024;

export const ClientParams = exactObject({
  username: Username,
  client: Type.String({
    minLength: 1,
    maxLength: nameLengthMax,
    description: 'The client id',
    examples: ['lamp'],
  }),
});

export const ListClientsQuery = exactObject({
  owner: optionalString({
    maxLength: limits.usernameLengthMax,
    description: '`me` or a user name. Default: all users for an admin, otherwise `me`',
  }),
  client: optionalString({
    maxLength: nameLengthMax,
    description: 'Only clients with exactly this id',
  }),
  connected: optionalBoolean({
    description: 'true: only connected clients; false: only the others',
  }),
  receives: optionalString({
    maxLength: limits.addressBytesMax,
    description:
      'Only clients whose filters and permissions cover this address. `TOPIC/#` means any address of the topic',
  }),
  search: optionalString({
    maxLength: 256,
    description: 'Words that must all be in `user/client`; ! negates one',
  }),
  ...PageQuery,
  part: ListQuery.part,
  around: optionalString({
    maxLength: nameLengthMax,
    description: 'Instead of a cursor: the page centred on this name',
  }),
});
export type ListClientsQuery = Static<typeof ListClientsQuery>;

export const MqttClient = component('MqttClient', {
  name: Type.String({ description: '`user/client`. Lists are sorted and searched by it' }),
  user: Type.String(),
  client: Type.String({ description: 'The client id' }),
  connected: Type.Boolean(),
  node: Type.String({ description: 'The node of the current or last connection' }),
  from: Type.String({ description: 'The network address of that connection' }),
  protocol: optionalString({ description: 'The version of MQTT' }),
  transport: optionalString({ description: 'mqtt, mqtts, ws or wss' }),
  keepAliveSeconds: Type.Optional(Counter),
  connectedAt: Type.Optional(Instant),
  disconnectedAt: Type.Optional(Instant),
  persistent: Type.Boolean({ description: 'Whether the session outlives the connection' }),
  expiresAt: optionalString({
    format: 'date-time',
    description: 'When the session of a disconnected client ends',
  }),
  will: optionalString({ description: 'The topic name of its will' }),
  filters: Type.Array(exactObject({ filter: Type.String(), qos: Counter })),
  received: optionalInteger({ description: 'Messages from the client on this connection' }),
  sent: optionalInteger({ description: 'Messages to the client on this connection' }),
  inFlight: {
    ...Counter,
    description: 'Messages that were sent to the client and are not acknowledged',
  },
  waiting: { ...Counter, description: 'Messages that wait to be sent' },
  waitingForQuota: Type.Optional({
    ...Counter,
    description: 'Its own messages that wait for room in a quota',
  }),
  dropped: Counter,
  problems: Type.Array(exactObject({ at: Instant, count: Counter, text: Type.String() }), {
    description: 'The latest refusals, drops and takeovers on this connection',
  }),
  why: Type.Array(Type.String(), {
    description: 'Sentences that explain why the client may get no messages',
  }),
});
export type MqttClient = Static<typeof MqttClient>;

export const MqttClientPage = component('MqttClientPage', {
  clients: Type.Array(Type.Ref('MqttClient')),
  downNodes: Type.Array(Type.String(), {
    description: 'Nodes that did not respond. Their clients may be missing',
  }),
  ...PartialPagePosition,
});
export type MqttClientPage = { clients: MqttClient[]; downNodes: string[] } & PartialPagePosition;

export const DisconnectResult = component('DisconnectResult', {
  disconnected: Type.Boolean({ description: 'false: the client was not connected' }),
});
export type DisconnectResult = Static<typeof DisconnectResult>;
