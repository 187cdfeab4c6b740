/** Whether a store's URL names a database on a server: PostgreSQL, MySQL or MariaDB. */
export const isDatabaseUrl = (store: string): boolean =>
  /^(?:postgres|postgresql|mysql|mariadb):/.test(store);

/** The URL of one node's database in a local cluster: `…/chasqui` becomes `…/chasqui_n1`. */
export const nodeDatabaseUrl = (store: string, node: string): string =>
  store.trimEnd().replace(/\?|$/, `_${node}$&`);
