import { test } from 'uvu';
import { expectGuaranteesKept } from './expect-guarantees.ts';
import { killSettings, slowCommitMs } from './kill-nine.ts';

const { kills, seed } = killSettings(2);

test('kill -9 in the middle of sends and acks loses, doubles and revives nothing that was confirmed', () =>
  expectGuaranteesKept(kills, seed, 0));

test('kill -9 loses nothing where commits are slow, so that a response before its commit would show', () =>
  expectGuaranteesKept(Math.ceil(kills / 2), seed, slowCommitMs));

test.run();
