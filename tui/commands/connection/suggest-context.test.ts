import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { ContextStore } from '../../client/contexts/context-store.ts';
import { closedUrl, runUntilError, startCommandLine, withCommands } from '../test/with-commands.ts';

const advice =
  /The context gone does not respond, but bob does: `chasqui context use bob` switches to it\./;

const useDeadContext = async () =>
  new ContextStore().save(
    'gone',
    { nodes: [await closedUrl()], accessToken: 'old' },
    { makeCurrent: true },
  );

test('while the current context does not respond, a command names one that does, at once and in its error', () =>
  withCommands(async () => {
    await useDeadContext();
    const { shell, ended } = startCommandLine('queue ls --timeout 1h');
    await waitUntil('the advice is printed', () => advice.test(shell.err()));
    shell.interrupt();
    await ended;
    const { exitCode, err } = await runUntilError(/refused.*unreachable/s, 'queue ls --quiet');
    assert.is(exitCode, 7);
    assert.match(err, advice);
    assert.not.match(err, 'chasqui up');
  }));

test('no other context is named if the user chose the connection, or if none responds', () =>
  withCommands(async () => {
    await useDeadContext();
    assert.match(
      (await runUntilError(/chasqui up/, 'queue ls --context gone')).err,
      /^(?!.*switches).*chasqui up/s,
    );
    const store = new ContextStore();
    await store.remove('ana');
    await store.save('bob', { nodes: [await closedUrl()] });
    assert.match(
      (await runUntilError(/chasqui up/, 'queue ls')).err,
      /^(?!.*switches).*chasqui up/s,
    );
  }));

test.run();
