import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withClock } from '../../../tui/client/test/with-clock.ts';
import { FramePacer } from './frame-pacer.ts';

/**
 * A started pacer, with the names of the frames that it has drawn. A frame named `same` writes
 * nothing.
 */
function startPacer() {
  const drawn: string[] = [];
  const output = { bytesWritten: 0, questions: 0, write: () => output.questions++ };
  const pacer = new FramePacer<{ name: string; moment: string; isLoading: boolean }>(
    output,
    async ({ name }) => {
      drawn.push(name);
      if (name !== 'same') {
        output.bytesWritten += 1_000;
      }
    },
  );
  pacer.start();
  return {
    pacer,
    output,
    drawn,
    offer: (name: string, moment = '') => pacer.offer({ name, moment, isLoading: false }),
  };
}

test('while a frame is on the line, new data is skipped, and the latest frame follows the receipt', () =>
  withClock(async (pass) => {
    const { pacer, drawn, offer } = startPacer();
    pacer.confirm();
    for (const name of ['a', 'b', 'c', 'd']) {
      offer(name);
      await pass(250);
    }
    assert.equal(drawn, ['a']);
    pacer.confirm();
    await pass(250);
    assert.equal(drawn, ['a', 'd']);
  }));

test('the frames of two keys need no receipt, but a held key does not fill the line', () =>
  withClock(async (pass) => {
    const { pacer, drawn, offer } = startPacer();
    pacer.confirm();
    for (const [name, moment] of [['data', ''], ...['1', '2', '3', '4'].map((key) => [key, key])]) {
      offer(name!, moment);
      await pass(250);
    }
    assert.equal(drawn, ['data', '1', '2']);
  }));

test('a terminal that never responds is asked once, gets every frame, and does not delay the end', () =>
  withClock(async (pass) => {
    const { pacer, output, drawn, offer } = startPacer();
    for (const name of ['a', 'b', 'c']) {
      offer(name);
      await pass(250);
    }
    assert.equal([drawn, output.questions], [['a', 'b', 'c'], 1]);
    await pass(3_000);
    await Promise.all([pacer.stop(), pass(5)]);
  }));

test('a frame that changes nothing needs no receipt, and a lost receipt is asked for again', () =>
  withClock(async (pass) => {
    const { pacer, output, drawn, offer } = startPacer();
    pacer.confirm();
    for (const name of ['same', 'a', 'b']) {
      offer(name);
      await pass(250);
    }
    assert.equal([drawn, output.questions], [['same', 'a'], 2]);
    await pass(10_000);
    assert.equal([drawn, output.questions], [['same', 'a'], 3]);
    pacer.confirm();
    await pass(250);
    assert.is(drawn.at(-1), 'b');
  }));

test('a terminal that has stopped responding gets every frame again', () =>
  withClock(async (pass) => {
    const { pacer, drawn, offer } = startPacer();
    pacer.confirm();
    for (const name of ['a', 'b', 'c', 'd']) {
      offer(name);
      for (let second = 0; second < 11; second++) {
        await pass(1_000);
      }
    }
    assert.equal(drawn, ['a', 'b', 'c', 'd']);
  }));

test('the terminal is not given back while a receipt is on its way', () =>
  withClock(async (pass) => {
    const { pacer, drawn, offer } = startPacer();
    pacer.confirm();
    offer('a');
    await pass(250);
    let isStopped = false;
    void pacer.stop().then(() => {
      isStopped = true;
    });
    offer('b', 'key');
    await pass(3_000);
    assert.is(isStopped, false);
    pacer.confirm();
    await pass(250);
    assert.equal([isStopped, drawn], [true, ['a']]);
  }));

test.run();
