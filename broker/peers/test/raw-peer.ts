import { Client, credentials, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { asBuffer, clientOptions, peerService } from '../grpc-service-definition.ts';
import type { PeerTls } from '../peer-credentials.ts';
import { identityMetadata } from '../peer-identity.ts';
import { peerSettings } from '../peer-settings.ts';

/** A hand-driven peer that can send any bytes to a node. */
export interface RawPeer {
  readonly introduction: Metadata;
  /** Returns the error that ended the stream; undefined while it is open. */
  readonly ended: () => ServiceError | undefined;
  readonly isWelcome: () => boolean;
  write(bytes: Uint8Array): void;
  ask(bytes: Uint8Array, introduction?: Metadata): Promise<Buffer>;
}

interface RawPeerOptions {
  readonly node: string;
  readonly address: string;
  readonly clusterId?: string;
  readonly tls?: PeerTls;
  /** The kind of the stream; by default the replication stream. */
  readonly method?: 'exchange' | 'calls';
  /** Changes the metadata with which the peer introduces itself. */
  readonly alter?: (introduction: Metadata) => void;
}

/** Opens a stream to `target` under the name `node`. */
export async function withRawPeer(
  target: { readonly node: string; readonly address: string },
  { node, address, clusterId = 'test', tls, method = 'exchange', alter = () => {} }: RawPeerOptions,
  body: (peer: RawPeer) => Promise<void>,
): Promise<void> {
  const channel =
    tls === undefined
      ? credentials.createInsecure()
      : credentials.createSsl(Buffer.from(tls.ca), Buffer.from(tls.key), Buffer.from(tls.cert), {
          checkServerIdentity: () => undefined,
        });
  const client = new Client(target.address, channel, clientOptions(peerSettings));
  const introduction = identityMetadata(
    { node, address, clusterId: () => clusterId, isSecure: false },
    target.node,
  );
  alter(introduction);
  const { path, requestSerialize, responseDeserialize } = peerService[method];
  const call = client.makeBidiStreamRequest(
    path,
    requestSerialize,
    responseDeserialize,
    introduction,
  );
  let ended: ServiceError | undefined;
  let isWelcome = false;
  call.on('error', (error: ServiceError) => {
    ended = error;
  });
  call.on('metadata', () => {
    isWelcome = true;
  });
  call.on('data', () => {});
  try {
    await body({
      introduction,
      ended: () => ended,
      isWelcome: () => isWelcome,
      write: (bytes) => void call.write(asBuffer(bytes)),
      ask: (bytes, said = introduction) =>
        new Promise((resolve, reject) => {
          const { ask } = peerService;
          const onResponse = (error: ServiceError | null, response?: Buffer) =>
            error === null ? resolve(response!) : reject(error);
          client.makeUnaryRequest(
            ask.path,
            ask.requestSerialize,
            ask.responseDeserialize,
            asBuffer(bytes),
            said,
            onResponse,
          );
        }),
    });
  } finally {
    call.cancel();
    client.close();
  }
}
