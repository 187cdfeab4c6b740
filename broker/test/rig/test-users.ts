import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { userPaths } from '../../../proto/http/paths.ts';
import { requestWithRetries } from './http/request-with-retries.ts';

const credentials = { username: 'ana', password: 'correct horse battery' };

/** Registers the user `ana` and returns her access token. */
export async function registerUser(
  address: string,
  username = credentials.username,
): Promise<string> {
  await ask(address, userPaths.users, { ...credentials, username });
  return userToken(address, username);
}

/** Logs in a user of `registerUser`, and returns the access token. */
export async function userToken(address: string, username = credentials.username): Promise<string> {
  return tokenOf(await ask(address, userPaths.sessions, { ...credentials, username }));
}

/**
 * Returns an admin's access token. Uses the refresh token that a node with `localAdmin` writes to
 * its data directory.
 */
export async function adminToken(address: string, data: string): Promise<string> {
  const refreshToken = readFileSync(join(data, 'admin.token'), 'utf8').trim();
  return tokenOf(await ask(address, userPaths.refresh, { refreshToken }));
}

function tokenOf(response: unknown): string {
  return (response as { accessToken: string }).accessToken;
}

async function ask(address: string, path: string, request: unknown): Promise<unknown> {
  const { status, body } = await requestWithRetries('POST', `${address}${path}`, request);
  if (status >= 300) {
    throw new Error(`POST ${path} responded with ${status}: ${JSON.stringify(body)}`);
  }
  return body;
}
