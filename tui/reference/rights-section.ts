import { type AccessRule, accessTable } from '../../proto/access-table.ts';
import { page, table } from './markdown.ts';

/** The table of rights, with one row for all actions with the same rule. */
export function rightsSection(): string {
  const rows = Map.groupBy(Object.values<AccessRule>(accessTable), ({ who, right = 'none' }) => `${who}/${right}`);
  const rights = table(
    ['what', 'who may', 'if it is private', 'right'],
    [...rows.values()].map((rules) => {
      const { who, right } = rules[0]!;
      const isAboutThings = who === 'owner' || right !== undefined;
      const open = { everyone: 'every user', owner: 'its owner, admins', admin: 'admins' }[who];
      const hidden = rules[0] === accessTable.create ? open : isAboutThings ? 'its owner, admins' : '';
      return [rules.map(({ title }) => title).join('; '), open, hidden, right ?? 'none'];
    }),
  );
  return page(rights);
}
