import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withClock } from '../test/with-clock.ts';
import { exchangeHttp } from '../transport/http-exchange.ts';
import type { ConnectionPool } from './connection-pool-types.ts';
import { RequestLimiter } from './request-limiter.ts';

test("a request's timeout starts when it gets a connection, but its deadline holds while it waits", () =>
  withClock(async (pass) => {
    const limit = new RequestLimiter(1);
    const dispatch: ConnectionPool['dispatch'] = (_request, handler) => {
      limit.add(handler, () => {});
      return true;
    };
    const request = { method: 'GET', path: '/', headers: {}, body: null, signal: undefined };
    const times = { timeoutMs: 100, deadline: performance.now() + 270 };
    let ended = 0;
    for (let count = 0; count < 5; count++) {
      exchangeHttp({ dispatch }, { ...request, ...times }).catch(() => ended++);
    }

    for (const [ms, expected] of [
      [150, 1],
      [100, 2],
      [30, 5],
    ] as const) {
      await pass(ms);
      assert.is(ended, expected);
    }
  }));

test.run();
