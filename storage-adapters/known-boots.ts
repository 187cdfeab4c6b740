/** The most process starts that a store remembers, about 40 KB of ids. A restart loop reaches this within minutes. */
export const bootsMax = 1_000;

/**
 * Adds `mine` to the names of the processes that opened a store, oldest first.
 *
 * The cluster recognises an outdated copy of a store because it lacks the process that registered last. So dropping a
 * name never loses data. At worst a healthy store needlessly gets a new storage id.
 *
 * A full list drops the name that the cluster is least likely to look for:
 * - The first name stays. It is the last process known to have registered, and all later ones may have died before.
 * - A later process may have registered without recording that, after a crash or on a full disk. The latest such
 * process counts. So the oldest of the later names is dropped, which is the second in the list.
 */
export function withBoot(boots: readonly string[], mine: string): readonly string[] {
  const all = [...boots, mine];
  return all.length > bootsMax ? all.toSpliced(1, all.length - bootsMax) : all;
}
