import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { loginDetails } from '../../../proto/error-catalogue.ts';
import { userPaths } from '../../../proto/http/paths.ts';
import type { Tokens } from '../../../proto/http/users.ts';
import { connect } from '../connect.ts';
import { ContextStore } from '../contexts/context-store.ts';
import { rejection } from '../test/rejection.ts';
import {
  problem,
  type ScriptedRequest,
  type ScriptedResponse,
  withScriptedNode,
} from '../test/scripted-node.ts';
import { withCluster } from '../test/with-cluster.ts';
import { withEnvironment } from '../test/with-environment.ts';

/** Rotates refresh tokens as a node does, r1, r2, …, and knows which access token is good. */
class ScriptedSessions {
  lifetimeMs = 900_000;
  refreshes = 0;
  good = '';
  readonly #valid = new Set(['r1']);

  readonly script = ({ path, body, headers }: ScriptedRequest): ScriptedResponse => {
    if (path === '/v1/sessions/refresh') {
      return this.#refresh(body.refreshToken);
    }
    return headers.authorization === `Bearer ${this.good}`
      ? { body: {} }
      : problem('token_expired');
  };

  #refresh(refreshToken: string): ScriptedResponse {
    if (!this.#valid.has(refreshToken)) {
      return problem('invalid_refresh_token');
    }
    this.refreshes++;
    this.#valid.add(`r${this.refreshes + 1}`);
    this.good = `a${this.refreshes}`;
    const expiresAt = new Date(Date.now() + this.lifetimeMs).toISOString();
    return { body: { accessToken: this.good, refreshToken: `r${this.refreshes + 1}`, expiresAt } };
  }
}

test('concurrent calls share one token refresh', async () => {
  const sessions = new ScriptedSessions();
  await withScriptedNode(sessions.script, async (node) => {
    const saved: Tokens[] = [];
    await using client = await connect({
      nodes: node.url,
      refreshToken: 'r1',
      onTokens: async (tokens) => void saved.push(tokens),
    });
    await Promise.all([client.users.me(), client.queues.list(), client.queues.info('q')]);
    await client.users.me();
    assert.is(sessions.refreshes, 1);
    assert.equal(
      saved.map((tokens) => tokens.refreshToken),
      ['r2'],
    );
  });
});

test('an access token that a node refuses as expired is renewed, and the call made again', async () => {
  const sessions = new ScriptedSessions();
  await withScriptedNode(sessions.script, async (node) => {
    await using client = await connect({ nodes: node.url, refreshToken: 'r1' });
    await client.users.me();
    sessions.good = 'another';
    await Promise.all([client.users.me(), client.users.me()]);
    assert.is(sessions.refreshes, 2);
  });
});

test('after a log-out and a new log-in elsewhere a client of the context goes on', async () => {
  const sessions = new ScriptedSessions();
  const script = (one: ScriptedRequest): ScriptedResponse => {
    const response = sessions.script(one);
    return 'body' in response || one.path === userPaths.refresh
      ? response
      : problem('invalid_token');
  };
  await withScriptedNode(script, (node) =>
    withTemporaryDirectory((directory) =>
      withEnvironment({ CHASQUI_CONFIG_DIR: directory }, async () => {
        const store = new ContextStore();
        const expiresAt = new Date(Date.now() + 900_000).toISOString();
        const saved = { nodes: [node.url], refreshToken: 'spent', expiresAt };
        await store.save('here', { ...saved, accessToken: 'ended' });
        await using client = await connect({ context: 'here' });
        assert.is((await rejection(client.users.me())).code, 'invalid_refresh_token');
        sessions.good = 'newer';
        await store.save('here', { ...saved, accessToken: 'newer' });
        await client.users.me();
        assert.is(sessions.refreshes, 0);
      }),
    ),
  );
});

test('an access token is renewed before its end', async () => {
  const sessions = new ScriptedSessions();
  sessions.lifetimeMs = 0;
  await withScriptedNode(sessions.script, async (node) => {
    await using client = await connect({ nodes: node.url, refreshToken: 'r1' });
    await client.users.me();
    await client.users.me();
    assert.is(sessions.refreshes, 2);
    assert.is(node.askedOf('/v1/me').length, 2);
  });
});

test('a refresh is asked again after a lost response', async () => {
  const sessions = new ScriptedSessions();
  let lost = true;
  await withScriptedNode(
    (asked) => {
      const response = sessions.script(asked);
      if (!lost) {
        return response;
      }
      lost = false;
      return { drop: true };
    },
    async (node) => {
      await using client = await connect({
        nodes: node.url,
        refreshToken: 'r1',
        backoff: { baseMs: 1, maxMs: 1 },
      });
      await client.users.me();
      assert.is(sessions.refreshes, 2);
    },
  );
});

test('a refresh token that has ended is the error of the call', async () => {
  const sessions = new ScriptedSessions();
  await withScriptedNode(sessions.script, async (node) => {
    await using client = await connect({ nodes: node.url, refreshToken: 'gone' });
    assert.is((await rejection(client.users.me())).code, 'invalid_refresh_token');
  });
});

/**
 * Models token rotation: the previous token gives the same successor again, and an older one ends
 * the session.
 */
class StrictSessions {
  generation = 1;
  hasEnded = false;
  #access = 0;

  refresh({ body }: ScriptedRequest): ScriptedResponse {
    const presented = Number(body.refreshToken.slice(1));
    if (this.hasEnded || presented < this.generation - 1) {
      this.hasEnded = true;
      return problem('invalid_refresh_token');
    }
    if (presented === this.generation) {
      this.generation++;
    }
    const expiresAt = new Date(Date.now() + 900_000).toISOString();
    return {
      body: { accessToken: `a${++this.#access}`, refreshToken: `r${this.generation}`, expiresAt },
    };
  }
}

test('a refresh that two nodes are asked for logs nobody out: not after a lost response, not by two programs at once', () => {
  const sessions = new StrictSessions();
  let asked = 0;
  const script = (one: ScriptedRequest): ScriptedResponse => {
    if (one.path !== userPaths.refresh) {
      return one.headers.authorization === 'Bearer stale' ? problem('token_expired') : { body: {} };
    }
    const response = sessions.refresh(one);
    return asked++ % 2 === 0 ? { ...response, drop: true } : response;
  };
  return withCluster(3, script, async (rig) => {
    const nodes = rig.nodes.map(({ url }) => url);
    const latest = ['r1', 'r1'];
    for (let round = 0; round < 5; round++) {
      const connectAt = (refreshToken: string, at: number) => {
        const onTokens = (tokens: Tokens) => {
          latest[at] = tokens.refreshToken!;
        };
        return rig.connect({ nodes, token: undefined, refreshToken, onTokens });
      };
      const clients = await Promise.all(latest.map(connectAt));
      await Promise.all(clients.map((client) => client.users.me()));
      assert.equal([sessions.hasEnded, latest[0]], [false, latest[1]]);
    }
    assert.is(sessions.generation, 6, 'once for each round');
  });
});

test('a node that has not learned of a session yet logs nobody out: another one is asked', () => {
  const sessions = new StrictSessions();
  let late = 0;
  const script = (one: ScriptedRequest, index: number): ScriptedResponse => {
    if (one.path === userPaths.refresh) {
      return index === 0 ? problem('invalid_refresh_token') : sessions.refresh(one);
    }
    if (index > 0) {
      return { body: {} };
    }
    late++;
    return problem('invalid_token');
  };
  return withCluster(2, script, async (rig) => {
    const nodes = rig.nodes.map(({ url }) => url);
    const client = await rig.connect({ nodes, token: undefined, refreshToken: 'r1' });
    for (let n = 0; n < 6; n++) {
      await client.users.me();
    }
    assert.ok(late > 0);
  });
});

test('a fixed token that has expired is the error of the call', async () => {
  await withScriptedNode(
    () => problem('token_expired'),
    async (node) => {
      await using client = await connect({ nodes: node.url, token: 't' });
      const error = await rejection(client.users.me());
      assert.equal([error.code, error.about], ['token_expired', 'GET /v1/me']);
      assert.is(node.asked.length, 1);
    },
  );
});

const inDoubt = problem('catalog_unavailable', { detail: loginDetails.expiryInDoubt });

test('a token that may have expired is renewed at once', async () => {
  const sessions = new ScriptedSessions();
  const script = (one: ScriptedRequest) =>
    one.headers.authorization === 'Bearer a1' ? inDoubt : sessions.script(one);
  await withScriptedNode(script, async (node) => {
    await using client = await connect({ nodes: node.url, refreshToken: 'r1' });
    await client.users.me();
    assert.is(node.asked.length, 4, 'two renewals and two calls');
  });
});

test('a token that may have expired is tried again if it cannot be renewed', async () => {
  let fetches = 0;
  const failsToRenew = () => (fetches++ === 0 ? 't' : Promise.reject(new Error('away')));
  for (const token of ['t', failsToRenew]) {
    let refusals = 2;
    await withScriptedNode(
      () => (refusals-- > 0 ? inDoubt : { body: {} }),
      async (node) => {
        await using client = await connect({ nodes: node.url, token });
        await client.users.me();
      },
    );
  }
});

test('a token from a file is used without its line end', async () => {
  await withScriptedNode(
    () => ({ body: {} }),
    async (node) => {
      await withEnvironment({ CHASQUI_URL: node.url, CHASQUI_TOKEN: 'abc\r\n' }, async () => {
        await using client = await connect();
        await client.users.me();
      });
      assert.is(node.asked[0]!.headers.authorization, 'Bearer abc');
      await using client = await connect({ nodes: node.url, token: 'two\nlines' });
      assert.match((await rejection(client.users.me())).message, /^The access token/);
    },
  );
});

test('a client whose clock is wrong fetches a new access token no more often than others', async () => {
  for (const aheadMs of [20 * 60_000, -20 * 60_000]) {
    const sessions = new ScriptedSessions();
    sessions.lifetimeMs -= aheadMs;
    const headers = { date: new Date(Date.now() - aheadMs).toUTCString() };
    await withScriptedNode(
      (asked) => ({ ...sessions.script(asked), headers }),
      async (node) => {
        await using client = await connect({ nodes: node.url, refreshToken: 'r1' });
        for (let call = 0; call < 3; call++) {
          await client.users.me();
        }
        assert.is(sessions.refreshes, 1);
      },
    );
  }
});

test('without a token calls are anonymous; two kinds of token are refused', async () => {
  await withScriptedNode(
    () => ({ body: {} }),
    async (node) => {
      await using client = await connect({ nodes: node.url });
      await client.sessions.logIn({ username: 'u', password: 'p' });
      assert.is(node.asked[0]!.headers.authorization, undefined);
      const both = connect({ nodes: node.url, token: 't', refreshToken: 'r' });
      assert.is((await rejection(both)).code, 'invalid_request');
      assert.is((await rejection(connect({ token: 't' }))).code, 'invalid_request');
    },
  );
});

test.run();
