import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ProtoSchema, typeName } from './proto-schema.ts';
import { orderProto } from './test/samples.ts';

/** The name of the only message in a file with this content. */
function onlyTypeOf(content: string | Buffer): string {
  const directory = mkdtempSync(join(tmpdir(), 'chasqui-proto-'));
  const path = join(directory, 'a.proto');
  try {
    writeFileSync(path, content);
    return typeName(new ProtoSchema([path]).mustFind(undefined));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const start = 'syntax = "proto3";\r\n';

test('a .proto file may have a byte order mark, CRLF and UTF-16', () => {
  const text = `\ufeff${start}// é\r\nmessage A { message Inner {} }`;
  assert.is(onlyTypeOf(text), 'A');
  assert.is(onlyTypeOf(Buffer.from(text, 'utf16le')), 'A');
});

test('a missing import is an error only if a type is missing too', () => {
  const head = `${start}import "absent/rules.proto";`;
  assert.is(onlyTypeOf(`${head} message A { int32 n = 1 [(rules).min = 1]; }`), 'A');
  assert.throws(() => onlyTypeOf(`${head} message A { B b = 1; }`), /import absent\/rules.proto/);
});

test('a file may define custom options', () => {
  const option = 'extend google.protobuf.FieldOptions { string unit = 50000; }';
  assert.is(
    onlyTypeOf(`${start}import "google/protobuf/descriptor.proto"; ${option} message A {}`),
    'A',
  );
});

test('a wrong file is refused with its name and its mistake', () => {
  assert.throws(() => new ProtoSchema(['absent.proto']), /There is no file .*absent\.proto/);
  assert.throws(() => onlyTypeOf(`${start}message A { int32 n; }`), /a\.proto.*line 2/);
  assert.throws(() => onlyTypeOf(`${start}message A { B b = 1; }`), /'B'.*Define or import it/);
  assert.throws(() => onlyTypeOf(start), /There is no message in/);
  assert.throws(() => onlyTypeOf(Buffer.alloc(17 * 1024 * 1024, ' ')), /larger than 16 MiB/);
});

test('an unknown or missing type name is refused with the choices', () => {
  const schema = new ProtoSchema([orderProto]);
  assert.throws(() => schema.mustFind('Ordr'), /no message Ordr\. Choose from shop\.Order, /);
  assert.throws(() => schema.mustFind(undefined), /Several messages fit/);
});

test.run();
