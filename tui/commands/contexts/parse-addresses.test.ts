import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseTypedAddresses } from './parse-addresses.ts';

test('an address without a scheme gets TLS and the default port, and a URL keeps its own', () => {
  for (const [typed, urls] of Object.entries({
    host: 'https://host:7470',
    ' Host:8000/ ': 'https://host:8000',
    'host:443': 'https://host',
    'host : 8000': 'https://host:8000',
    '10.0.0.7 8000': 'https://10.0.0.7:8000',
    localhost: 'https://localhost:7470',
    '::1': 'https://[::1]:7470',
    '[fd00::7]': 'https://[fd00::7]:7470',
    '[fd00::7]:8000': 'https://[fd00::7]:8000',
    'https://host': 'https://host',
    '"HTTP://host:7470/"': 'http://host:7470',
    'https://host:7470/docs/#tag/queues': 'https://host:7470',
    'host/v1/queues?limit=1': 'https://host:7470',
    'https://proxy/chasqui/docs': 'https://proxy/chasqui',
    'a, b:1;a 10.0.0.7,': 'https://a:7470 https://b:1 https://10.0.0.7:7470',
  })) {
    assert.is(parseTypedAddresses(typed).join(' '), urls, typed);
  }
});

test('a text that is no address is refused with the way out, and without its password', () => {
  for (const [typed, sentence] of Object.entries({
    ' ': /Type the address/,
    '7470': /Write HOST:PORT/,
    ':7470': /Write HOST:PORT/,
    'host:99999': /Write HOST:PORT/,
    'https//host': /Write HOST:PORT/,
    'http:/host': /Write HOST:PORT/,
    'mqtt://host:1883': /REST address, such as host:7470/,
    'ubuntu@host': /^Leave out the user/,
    'https://ana:s3cret@host': /^Leave out the user(?!.*s3cret)/,
    ['a '.repeat(17)]: /at most 16/,
  })) {
    assert.throws(() => parseTypedAddresses(typed), sentence, typed);
  }
});

test.run();
