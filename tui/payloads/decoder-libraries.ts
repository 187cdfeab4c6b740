// Loads each library when a payload first needs it. A frame is drawn synchronously, so this uses
// `require`. The bundler does not follow these calls, and the libraries stay in node_modules.
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import type * as Msgpack from '@msgpack/msgpack';
import type * as Cbor from 'cbor2';
import type Protobuf from 'protobufjs';
import type * as Protojson from 'protobufjs/ext/protojson.js';

const load = createRequire(import.meta.url);

function onDemand<Library>(name: string): () => Library {
  let library: Library | undefined;
  return () => (library ??= load(name) as Library);
}

export const msgpack = onDemand<typeof Msgpack>('@msgpack/msgpack');
export const cbor = onDemand<typeof Cbor>('cbor2');
export const protobuf = onDemand<typeof Protobuf>('protobufjs');
export const protojson = onDemand<typeof Protojson>('protobufjs/ext/protojson.js');

/** The directory in which protobufjs keeps files such as `google/protobuf/descriptor.proto`. */
export const protobufDirectory = (): string => dirname(load.resolve('protobufjs'));
