import type { Http2Server, ServerHttp2Session } from 'node:http2';
import {
  type ChannelOptions,
  logVerbosity,
  type MethodDefinition,
  type Server,
  type ServerCredentials,
  type ServiceDefinition,
  setLogVerbosity,
} from '@grpc/grpc-js';
import type { PeerSettings } from './peer-settings.ts';

// gRPC would write to stderr. Its callers get the same errors and log them.
setLogVerbosity(logVerbosity.NONE);

/**
 * A gRPC serializer that passes bytes through. Callers do their own encoding, so that they can
 * handle decoding errors and check sizes before sending.
 */
export const passThrough = (bytes: Buffer): Buffer => bytes;

const method = (
  name: string,
  { requestStream = false, responseStream = false } = {},
): MethodDefinition<Buffer, Buffer> => ({
  path: `/chasqui.peer.v1.Peer/${name}`,
  requestStream,
  responseStream,
  requestSerialize: passThrough,
  requestDeserialize: passThrough,
  responseSerialize: passThrough,
  responseDeserialize: passThrough,
});

/**
 * The service `Peer` of proto/peer.proto, which explains each method. It is repeated here so that a
 * node need not load a parser for that file. A test compares the two.
 */
export const peerService = {
  exchange: method('Exchange', { requestStream: true, responseStream: true }),
  calls: method('Calls', { requestStream: true, responseStream: true }),
  ask: method('Ask'),
  askWhileWanted: method('AskWhileWanted', { requestStream: true }),
  snapshot: method('Snapshot', { responseStream: true }),
} satisfies ServiceDefinition;

/**
 * Returns the bytes as a `Buffer` without copying. The protobuf encoder makes buffers, but types
 * them as `Uint8Array`.
 */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/**
 * HTTP/2 flow-control window. The default of 64 KiB per round trip is too slow between distant
 * nodes.
 */
export const windowBytes = 4 * 1024 * 1024;

function commonOptions(settings: PeerSettings): ChannelOptions {
  const { callBytesMax, keepaliveMs, keepaliveResponseMs } = settings;
  return {
    'grpc.max_send_message_length': callBytesMax,
    'grpc.max_receive_message_length': callBytesMax,
    // Keepalive is for call and snapshot connections. The stream has faster heartbeats of its own.
    'grpc.keepalive_time_ms': keepaliveMs,
    'grpc.keepalive_timeout_ms': keepaliveResponseMs,
    'grpc.enable_channelz': 0,
  };
}

/** The settings of a connection that may carry a snapshot. */
export function snapshotSettings(settings: PeerSettings): PeerSettings {
  return { ...settings, keepaliveResponseMs: settings.snapshotKeepaliveResponseMs };
}

export function serverOptions(settings: PeerSettings): ChannelOptions {
  return {
    ...commonOptions(snapshotSettings(settings)),
    'grpc.max_concurrent_streams': settings.callsPerPeerMax + 16,
  };
}

export function clientOptions(settings: PeerSettings): ChannelOptions {
  return {
    ...commonOptions(settings),
    'grpc-node.flow_control_window': windowBytes,
    // Each client gets its own connection, and ignores proxy variables.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    // TLS would otherwise send the address as server name, and Node refuses IP addresses there. The
    // peer is verified by its node name.
    'grpc.ssl_target_name_override': 'node.chasqui',
    'grpc.service_config_disable_resolution': 1,
    // A hidden retry would make it impossible to say that a call was not received.
    'grpc.enable_retries': 0,
    'grpc.keepalive_permit_without_calls': 0,
  };
}

/**
 * The private method with which gRPC creates its HTTP/2 server. There is no public way to reach
 * that server.
 */
interface Http2Maker {
  createHttp2Server(credentials: ServerCredentials): Http2Server;
}

/**
 * Sets the flow-control window of future incoming connections. grpc-js applies
 * `grpc-node.flow_control_window` only to clients.
 */
export function raiseWindow(server: Server): void {
  const maker = server as unknown as Http2Maker;
  const create = maker.createHttp2Server.bind(server);
  maker.createHttp2Server = (credentials) => {
    const http2 = create(credentials);
    http2.on('session', (session: ServerHttp2Session) => {
      // HTTP/2 has one window for each stream and one for the whole connection.
      session.settings({ initialWindowSize: windowBytes });
      session.setLocalWindowSize(windowBytes);
    });
    return http2;
  };
}
