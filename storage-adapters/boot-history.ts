/**
 * The most process starts that a store remembers, about 40 KB of ids. A restart loop reaches this
 * within minutes.
 */
export const bootsMax = 1_000;

/**
 * Appends this process's id (`mine`) to the ids of the processes that opened a store, and caps the
 * list's length.
 */
export function withBoot(boots: readonly string[], mine: string): readonly string[] {
  // The cluster recognises an outdated copy of a store because it lacks the process that registered
  // last. So dropping an id never loses data: at worst a healthy store gets a new storage id. The
  // first id stays, as the last one known to have registered. A later process may have registered
  // without recording that, and the latest such process counts. So the second id is dropped.
  const all = [...boots, mine];
  return all.length > bootsMax ? all.toSpliced(1, all.length - bootsMax) : all;
}
