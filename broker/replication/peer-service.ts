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

// Of what it writes to the standard error output everything is said to its callers, too, and they have a log.
setLogVerbosity(logVerbosity.NONE);

/** Bytes in, bytes out: they are decoded where an error of theirs can be handled, and counted before they are sent. */
export const raw = (bytes: Buffer): Buffer => bytes;

const method = (name: string, requestStream: boolean, responseStream: boolean): MethodDefinition<Buffer, Buffer> => ({
  path: `/chasqui.peer.v1.Peer/${name}`,
  requestStream,
  responseStream,
  requestSerialize: raw,
  requestDeserialize: raw,
  responseSerialize: raw,
  responseDeserialize: raw,
});

export const peerService = {
  /** Between two nodes, for all partitions; opened by the one whose name comes first. */
  exchange: method('Exchange', true, true),
  ask: method('Ask', false, false),
  /** As `ask`, by a caller that may cease to wait: it ends its side of the call, and still gets the answer. */
  askWhileWanted: method('AskWhileWanted', true, false),
  snapshot: method('Snapshot', false, true),
} satisfies ServiceDefinition;

/** The protobuf encoder makes buffers, and says less. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** On its way to one side of a connection: 64 KiB a round trip would be little between two places. */
export const windowBytes = 4 * 1024 * 1024;

/** What both sides of a connection want of HTTP/2. */
function commonOptions({ callBytesMax }: PeerSettings): ChannelOptions {
  return {
    'grpc.max_send_message_length': callBytesMax,
    'grpc.max_receive_message_length': callBytesMax,
    // Of connections without a stream, whose own heartbeats are quicker.
    'grpc.keepalive_time_ms': 10_000,
    'grpc.keepalive_timeout_ms': 5_000,
    'grpc.enable_channelz': 0,
  };
}

export function serverOptions(settings: PeerSettings): ChannelOptions {
  return { ...commonOptions(settings), 'grpc.max_concurrent_streams': settings.callsPerPeerMax + 16 };
}

export function clientOptions(settings: PeerSettings): ChannelOptions {
  return {
    ...commonOptions(settings),
    'grpc-node.flow_control_window': windowBytes,
    // A connection of its own, and none through a proxy that the environment names.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    // Without it the address would be the name that TLS asks for, and Node refuses one that is a number. Who is there is
    // checked by the name of the node.
    'grpc.ssl_target_name_override': 'node.chasqui',
    'grpc.service_config_disable_resolution': 1,
    // Whether a call was heard must be known: nobody repeats it unseen.
    'grpc.enable_retries': 0,
    'grpc.keepalive_permit_without_calls': 0,
  };
}

/** Where a gRPC server makes the HTTP/2 server for its connections. Its types keep it private, and there is no other way in. */
interface Http2Maker {
  createHttp2Server(credentials: ServerCredentials): Http2Server;
}

/**
 * Lets whoever connects from now on send so many bytes before this side has said that it took them. The option
 * `grpc-node.flow_control_window` does that for clients only; servers ignore it, and 64 KiB a round trip are slow between
 * distant nodes.
 */
export function raiseWindow(server: Server): void {
  const maker = server as unknown as Http2Maker;
  const create = maker.createHttp2Server.bind(server);
  maker.createHttp2Server = (credentials) => {
    const http2 = create(credentials);
    http2.on('session', (session: ServerHttp2Session) => {
      // For each stream, and for all streams of the connection together.
      session.settings({ initialWindowSize: windowBytes });
      session.setLocalWindowSize(windowBytes);
    });
    return http2;
  };
}
