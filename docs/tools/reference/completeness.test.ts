// Checks that the generated pages leave nothing out. reference-pages.test.ts checks that they are
// up to date.
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { loadCommands } from '../../../tui/commands/registry.ts';
import { optionName } from '../../../tui/text/format-option-values.ts';

const sectionsOf = (file: string): string[] => readFileSync(file, 'utf8').split(/^## /m).slice(1);

const commands = await loadCommands();
const sections = sectionsOf('docs/commands.md');
const settings = sections.find((section) => section.startsWith('Settings of a node\n'))!;

/** The section with this heading, or else the one whose usage line names the command. */
const sectionOf = (command: string): string | undefined =>
  sections.find((section) => section.startsWith(`${command}\n`)) ??
  sections.find((section) => new RegExp(`\`chasqui ${command}[ \`]`).test(section.split('\n')[2]!));

test('a search for "chasqui" and its name finds the section of every command', () => {
  const missing = commands.filter(({ name }) => !sectionOf(name)?.includes(`chasqui ${name}`));
  assert.equal(
    missing.map(({ name }) => name),
    [],
  );
});

test('the section of a command names each of its options', () => {
  const missing = commands.flatMap(({ name, options }) => {
    const section = sectionOf(name) ?? '';
    const text = section.includes('takes all [settings') ? section + settings : section;
    return Object.keys(options)
      .map((key) => `--${optionName(key)}`)
      .filter((flag) => !new RegExp(`\`(-\\w, )?${flag}[ \`]`).test(text))
      .map((flag) => `${name} ${flag}`);
  });
  assert.equal(missing, []);
});

test('no two commands describe an option in the same words', () => {
  const rows = sections.flatMap((section) => section.match(/^\| `-[^|]*\|[^|]*\|$/gm) ?? []);
  assert.ok(rows.length > 100, 'the rows were found');
  assert.equal(
    rows.filter((row, at) => rows.indexOf(row) < at),
    [],
  );
});

test('every method of the SDK, and every property of its classes, has a description', () => {
  const types = sectionsOf('docs/sdk.md');
  assert.ok(types.join('').includes('- `info(options?: CallOptions)'), 'the methods were found');

  const missing = types.flatMap((section) => {
    const [name, , head] = section.split('\n');
    const undescribed = section.match(/(?<=^- `)[^`]*(?=`(<br>`[^`]*`)*$)/gm) ?? [];
    return undescribed
      .filter((member) => head!.startsWith('`class ') || /^[^:]*[(<]/.test(member))
      .map((member) => `${name}: ${member}`);
  });
  assert.equal(missing, []);
});

test.run();
