import { writeFileSync } from 'node:fs';
import { DraftSet } from '../backup-directory.ts';
import { type BackupSet, backupPathIn } from '../backup-set.ts';

interface SetFacts {
  readonly hour?: number;
  readonly cluster?: string;
  readonly missing?: readonly string[];
  readonly bytes?: number;
}

/** Publishes a set on this day of January 2030. */
export function publish(
  directory: string,
  day: number,
  { hour = 0, cluster = 'c1', missing, bytes = 4 }: SetFacts = {},
): BackupSet {
  using draft = new DraftSet(directory);
  writeFileSync(backupPathIn(draft.path, 'n1'), Buffer.alloc(bytes));

  const now = Date.UTC(2030, 0, day, hour);
  const files = [{ node: 'n1', bytes, sha256: '' }];
  const manifest = { begunAt: new Date(now).toISOString(), cluster, heldLevel: 10, files };
  return draft.publish({ ...manifest, ...(missing && { partial: { missing } }) }, now);
}

/** Runs `body`, and returns the lines that it has printed. */
export function printedBy(body: () => unknown): string[] {
  const { log } = console;
  const lines: string[] = [];
  console.log = (line) => lines.push(line);
  try {
    body();
  } finally {
    console.log = log;
  }
  return lines;
}
