import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withNode } from '../rig/with-node.ts';
import { noneAccepted } from './none-accepted.ts';
import { rawExchange } from './raw-exchange.ts';

const lines = (...text: readonly string[]): string => text.join('\r\n');

/** Headers that two servers in a row may read differently; `length` is that of all that follows. */
const framings = (length: number): Readonly<Record<string, readonly string[]>> => ({
  'a length and chunks': [`Content-Length: ${length}`, 'Transfer-Encoding: chunked'],
  'chunks and a length': ['Transfer-Encoding: chunked', `Content-Length: ${length}`],
  'chunks by another name': [`Content-Length: ${length}`, 'Transfer-Encoding: xchunked'],
  'chunks and nothing': [`Content-Length: ${length}`, 'Transfer-Encoding: chunked, identity'],
  'chunks twice': [
    `Content-Length: ${length}`,
    'Transfer-Encoding: chunked',
    'Transfer-Encoding: identity',
  ],
  'chunks after a tab': [`Content-Length: ${length}`, 'Transfer-Encoding:\tchunked'],
  'chunks after a vertical tab': [`Content-Length: ${length}`, 'Transfer-Encoding: \x0bchunked'],
  'chunks with a space before the colon': [
    `Content-Length: ${length}`,
    'Transfer-Encoding : chunked',
  ],
  'chunks on a folded line': [`Content-Length: ${length}`, 'Transfer-Encoding:', ' chunked'],
  'chunks hidden by a line feed': [`Content-Length: ${length}`, 'X: y\nTransfer-Encoding: chunked'],
  'two lengths': [`Content-Length: ${length}`, 'Content-Length: 5'],
  'two lengths, the other way round': ['Content-Length: 5', `Content-Length: ${length}`],
  'two lengths in one': [`Content-Length: 5, ${length}`],
  'a length with a sign': ['Content-Length: +5'],
  'a negative length': ['Content-Length: -1'],
  'a length in hexadecimal': ['Content-Length: 0x5'],
  'a length beyond all numbers': ['Content-Length: 18446744073709551621'],
  'a length after a NUL': [`X: \0`, 'Content-Length: 5'],
});

/** Chunks that end differently for a lenient reader. */
const chunks: Readonly<Record<string, string>> = {
  'a size that overflows': '10000000000000005\r\n0\r\n\r\n',
  'a size with a sign': '+0\r\n\r\n',
  'a size in a strange base': '0x0\r\n\r\n',
  'an extension with a line feed': '5;a\n00000\r\n0\r\n\r\n',
  'an end without a carriage return': '0\n\n',
  'data longer than its size': '1\r\n00\r\n0\r\n\r\n',
};

test('a request that is hidden in the body of another is never carried out', () =>
  withNode({}, async ({ address, token }) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const queues = `${address}/v1/queues`;
    await fetch(queues, { method: 'POST', headers, body: '{"name":"victim"}' });
    const lives = async () => (await fetch(`${queues}/victim`, { headers })).status === 200;
    const hidden = lines(
      'DELETE /v1/queues/victim HTTP/1.1',
      'Host: a',
      `Authorization: Bearer ${token}`,
      '',
      '',
    );
    const post = (framing: readonly string[], body: string) =>
      lines(
        'POST /v1/sessions HTTP/1.1',
        'Host: a',
        'Content-Type: application/json',
        ...framing,
        '',
        body,
      );
    const ended = `0\r\n\r\n${hidden}`;
    const requests = [
      ...Object.entries(framings(ended.length)).map(
        ([name, framing]) => [name, post(framing, ended)] as const,
      ),
      ...Object.entries(chunks).map(
        ([name, body]) => [name, post(['Transfer-Encoding: chunked'], body + hidden)] as const,
      ),
    ];
    await noneAccepted(
      'smuggled requests',
      requests.map(([name, request]) => ({
        name,
        isAccepted: async () => {
          await rawExchange(address, Buffer.from(request, 'latin1'));
          return !(await lives());
        },
      })),
    );
    await rawExchange(address, hidden);
    assert.not(await lives(), 'the same request works when it stands alone');
  }));

test('nothing of a request becomes a header of its response', () =>
  withNode({}, async ({ address }) => {
    const values = [
      'a\r\n\tSet-Cookie: x=1',
      'a\rSet-Cookie: x=1',
      'a\nSet-Cookie: x=1',
      'a%0d%0aSet-Cookie: x=1',
      'a\u560d\u560aSet-Cookie: x=1',
    ];
    const requests = values.flatMap((value) => [
      lines('GET /healthz HTTP/1.1', 'Host: a', `X-Request-Id: ${value}`, '', ''),
      lines(`GET /docs?${encodeURI(value)} HTTP/1.1`, `Host: ${value}`, '', ''),
      lines(`GET /${value} HTTP/1.1`, 'Host: a', '', ''),
      lines('GET /healthz HTTP/1.1', 'Host: a', `Origin: ${value}`, `Referer: ${value}`, '', ''),
    ]);
    await noneAccepted(
      'injected headers',
      requests.map((request) => ({
        name: JSON.stringify(request),
        isAccepted: async () =>
          /^set-cookie:/im.test(await rawExchange(address, Buffer.from(request, 'latin1'))),
      })),
    );
  }));

test.run();
