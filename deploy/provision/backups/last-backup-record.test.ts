import { rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Laptop, withLaptop } from '../test/fake-servers.ts';
import { lastBackupText } from './last-backup-record.ts';
import { publish } from './test/published-sets.ts';

const textWith = (laptop: Laptop, record?: object) =>
  lastBackupText(laptop.cluster(() => ({ lastBackup: JSON.stringify(record) })));

test('the last backup is the newest set of these servers, and a partial one says so', () =>
  withLaptop(async (laptop) => {
    publish('backups', 1, { cluster: 'c2' });
    assert.match(textWith(laptop), 'No backup of these servers was found');

    rmSync('backups', { recursive: true });
    publish('backups', 1);
    publish('backups', 2, { missing: ['n2'] });
    assert.match(textWith(laptop), /is backups.20300102T000000Z, made .*, without n2\.$/);
  }));

test('a set in another directory counts while it exists', () =>
  withLaptop(async (laptop) => {
    const record = { ...publish(resolve('elsewhere'), 2), host: hostname() };
    assert.match(textWith(laptop, record), 'elsewhere/20300102T000000Z');

    rmSync('elsewhere', { recursive: true });
    assert.match(textWith(laptop, record), 'No backup');
  }));

test('a backup that another machine has made shows its location and age', () =>
  withLaptop(async (laptop) => {
    const begunAt = new Date(Date.now() - 3 * 24 * 3_600_000).toISOString();
    const record = { host: 'vault', path: '/backups/a', begunAt, cluster: 'c1' };

    assert.is(textWith(laptop, record), 'The last backup is vault:/backups/a, made 3d ago.');
  }));

test.run();
