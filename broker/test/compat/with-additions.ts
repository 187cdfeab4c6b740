import { membersOf, missingEntries } from './missing-entries.ts';

const isRecord = (value: unknown): value is Record<string, unknown> =>
  value?.constructor === Object;

/**
 * Returns `frozen` with the fields and list items that only `current` has. Every frozen entry keeps
 * its value and its position, also if `current` lacks it.
 */
export function withAdditions(frozen: unknown, current: unknown): unknown {
  if (Array.isArray(frozen) && Array.isArray(current)) {
    return listWithAdditions(frozen, current.flatMap(membersOf));
  }
  if (isRecord(frozen) && isRecord(current)) {
    const keys = Object.keys({ ...frozen, ...current });
    return Object.fromEntries(keys.map((key) => [key, withAdditions(frozen[key], current[key])]));
  }
  return frozen === undefined ? current : frozen;
}

/**
 * A new item extends a frozen item that `current` no longer has in its old form, or is appended.
 */
function listWithAdditions(frozen: readonly unknown[], current: readonly unknown[]): unknown[] {
  const covers = (item: unknown, part: unknown) => missingEntries(part, item).length === 0;
  const isUnchanged = (old: unknown) =>
    current.some((item) => covers(item, old) && covers(old, item));

  const list = [...frozen];
  for (const item of current) {
    if (missingEntries([item], list).length === 0) {
      continue;
    }

    const index = list.findIndex((old) => covers(item, old) && !isUnchanged(old));
    if (index === -1) {
      list.push(item);
    } else {
      list[index] = withAdditions(list[index], item);
    }
  }
  return list;
}
