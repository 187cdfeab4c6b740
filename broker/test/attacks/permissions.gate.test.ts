import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withBrokerEdge } from '../rig/http/with-broker-edge.ts';
import { noneAccepted } from './none-accepted.ts';
import {
  type Caller,
  makeCallers,
  makeThings,
  type PermissionCase,
  permissionCases,
} from './permission-matrix.ts';

interface Tried {
  readonly name: string;
  readonly isPermitted: boolean;
  readonly refused: boolean;
  readonly isGood: boolean;
  readonly code: string;
}

/** Permitted callers go last, because their calls change the state. */
async function tryCase(
  one: PermissionCase,
  callers: readonly Caller[],
  index: number,
): Promise<Tried[]> {
  const things = await makeThings(
    callers.find(({ is }) => is === 'owner')!.ask,
    `${index}`,
    one.isPrivate,
  );
  const tried: Tried[] = [];
  for (const isPermitted of [false, true]) {
    for (const caller of callers.filter((other) => one.isPermitted(other) === isPermitted)) {
      tried.push({
        name: `${one.name} by ${caller.name}`,
        isPermitted,
        ...(await one.ask(caller, things)),
      });
    }
  }
  return tried;
}

test('every route refuses exactly the callers that lack the permission', () =>
  withBrokerEdge(async ({ app, as, call }) => {
    const callers = await makeCallers(
      as,
      (token) =>
        (method, path, options = {}) =>
          call(method, path, { token, ...options }),
    );
    const tried: Tried[] = [];
    for (const [index, one] of permissionCases(app.swagger()).entries()) {
      const own = await tryCase(one, callers, index);
      const first = own.find(({ isPermitted }) => isPermitted)!;
      assert.ok(first.isGood, `${first.name}: ${first.code}`);
      tried.push(...own);
    }
    await noneAccepted(
      'calls of people without permission for them',
      tried
        .filter(({ isPermitted }) => !isPermitted)
        .map(({ name, refused }) => ({ name, isAccepted: async () => !refused })),
    );
    const wronged = tried.filter(({ isPermitted, refused }) => isPermitted && refused);
    assert.equal(
      wronged.map(({ name }) => name),
      [],
    );
  }));

test.run();
