import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import {
  addressOfName,
  matchesMqttFilter,
  nameOfAddress,
} from '../../../proto/shared/text/topics/mqtt-names.ts';
import { addressMatcher } from './address-matcher.ts';
import {
  canonicalFiltersOf,
  formatLevels,
  isAddress,
  parseFilter,
  topicOfFilter,
} from './topic-filter.ts';

const canonical = (text: string) => {
  const levels = parseFilter(text);
  return levels && formatLevels(levels);
};

test('the levels of an address may be empty, or contain anything printable', () => {
  for (const text of [
    'orders/eu/créé',
    '__proto__/../日本',
    'a/',
    'a//b',
    'a/Living room',
    'a/*',
    '@mqtt//a',
  ]) {
    assert.ok(isAddress(text), text);
  }
});

test('control characters, lone surrogates and wildcards are no part of an address', () => {
  for (const text of ['', '/', '/a', 'a\tb', 'a\u0000', 'a\u009b', '\ud800', '#', 'a+b']) {
    assert.not(isAddress(text), JSON.stringify(text));
  }
});

test('the reserved topic takes no name that belongs to another topic or to the broker', () => {
  for (const text of ['@mqtt', '@mqtt/', '@mqtt/home/x', '@mqtt/$SYS/x', '@mqtt/$share/g/x']) {
    assert.not(isAddress(text), text);
  }
});

test('a wildcard is a whole level of a filter', () => {
  assert.equal(parseFilter('orders/*//#'), ['orders', '*', '', '#']);
  for (const text of ['a*', 'a/#b', '**', '##', '+a', '', '/a']) {
    assert.is(parseFilter(text), undefined, text);
  }
  for (const text of ['', 'a/#/b', 'a#', 'a/*+', '+a', '#/#']) {
    assert.is(canonicalFiltersOf(text), undefined, text);
  }
});

test('addresses and filters are limited in levels, length and wildcards', () => {
  const deep = (levels: number) => 'a'.padEnd(levels, '/');
  assert.ok(isAddress(deep(128)));
  assert.not(isAddress(deep(129)));
  assert.is(parseFilter(deep(129)), undefined);
  assert.ok(parseFilter('#/a/'.repeat(8)));
  assert.is(parseFilter('#/a/'.repeat(9)), undefined);
  assert.ok(isAddress('ü'.repeat(limits.addressBytesMax / 2)));
  assert.not(isAddress(`${'ü'.repeat(limits.addressBytesMax / 2)}a`));
});

test('every MQTT name has an address, and the converted filters never match too little', () => {
  const upToTwo = (levels: string[]) =>
    levels.flatMap((a) => [a, ...levels.map((b) => `${a}/${b}`)]).filter(Boolean);
  const levels = ['a', '', 'a b', '*', 'a*', '$x', '@mqtt', '..'];
  for (const name of upToTwo(levels)) {
    const address = addressOfName(name);
    assert.ok(isAddress(address), name);
    assert.is(nameOfAddress(address), name);
    for (const filter of [
      '#',
      ...upToTwo([...levels, '+']).flatMap((start) => [start, `${start}/#`]),
    ]) {
      const isReached = canonicalFiltersOf(filter)!.some((one) => addressMatcher(one)!(address));
      assert.ok(isReached || !matchesMqttFilter(filter, name), `${filter} for ${name}`);
    }
  }
});

test('MQTT filters match as the specification says', () => {
  const matched = (filter: string) =>
    ['a', 'a/', 'a/b', '/b', '$a/b'].filter((name) => matchesMqttFilter(filter, name));
  assert.equal(['#', 'a/#', 'a/+', '+', '+/b', '$a/#', 'a/*'].map(matched), [
    ['a', 'a/', 'a/b', '/b'],
    ['a', 'a/', 'a/b'],
    ['a/', 'a/b'],
    ['a'],
    ['a/b', '/b'],
    ['$a/b'],
    [],
  ]);
});

test('wildcards side by side have one order and one spelling', () => {
  assert.is(canonical('a/+/#'), 'a/*/#');
  assert.is(canonical('a/#/#/+/b/#/*'), 'a/*/#/b/*/#');
  assert.is(canonical('#/#/#'), '#');
});

test('a filter is about one topic, or begins with a wildcard and is about all', () => {
  assert.is(topicOfFilter(parseFilter('orders/#')!), 'orders');
  assert.is(topicOfFilter(parseFilter('*/created')!), undefined);
  assert.is(topicOfFilter(parseFilter('#')!), undefined);
});

test.run();
