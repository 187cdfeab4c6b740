import Database from 'better-sqlite3';

// Preloaded with `--import`: makes SQLite run with `synchronous = NORMAL`, which does not sync
// commits, but report FULL. A power-cut test must fail with such a node, or it proves nothing.
const { pragma } = Database.prototype;
Database.prototype.pragma = function (this: Database.Database, text, options) {
  if (text === 'synchronous') {
    return 2;
  }
  return pragma.call(this, text === 'synchronous = FULL' ? 'synchronous = NORMAL' : text, options);
};
