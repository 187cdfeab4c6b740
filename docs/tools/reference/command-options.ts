import { flagsOf } from '../../../tui/commands/flags-from-option-tables.ts';
import type { Option, OptionSet } from '../../../tui/commands/option.ts';
import { describeOption, optionFlags } from '../../../tui/commands/parse-arguments.ts';
import { nodeOptions } from '../../../tui/commands/serve/node-options.ts';
import { optionName } from '../../../tui/text/format-option-values.ts';
import { code, prose, sectionLink, table } from './markdown.ts';
import { optionTables } from './options-section.ts';

type Entry = readonly [key: string, option: Option<unknown>];

/** A section of the page, with the options that it describes. */
interface OptionSection {
  readonly heading: string;
  readonly meanings: ReadonlySet<string>;
}

export const flagList = (keys: readonly string[]): string =>
  keys.map((key) => code(`--${optionName(key)}`)).join(', ');

export const optionsTable = (entries: readonly Entry[]): string =>
  table(
    ['option', 'meaning'],
    entries.map(([key, option]) => [code(optionFlags(key, option)), prose(describeOption(option))]),
  );

/** An option's name and text. A switch means the same with and without the values yes and no. */
const meaningOf = ([key, option]: Entry): string =>
  `${key} ${describeOption(option).replace(/; default no\b| \(no, yes;.*\)$/g, '')}`;

const sectionOf = (heading: string, entries: readonly Entry[]): OptionSection => ({
  heading,
  meanings: new Set(entries.map(meaningOf)),
});

/** Remembers where the page of commands describes each option, so that it does so only once. */
export class OptionIndex {
  readonly #sections: OptionSection[] = [
    sectionOf('Settings of a node', Object.entries(nodeOptions)),
    ...Object.entries(optionTables).map(([heading, options]) =>
      sectionOf(heading, Object.entries(flagsOf(options))),
    ),
  ];

  /** The blocks about a command's options: a table of the new ones, and links for the others. */
  describe(command: string, options: OptionSet): string[] {
    const blocks: string[] = [];
    let entries = Object.entries(options);

    if (Object.keys(nodeOptions).every((key) => key in options)) {
      const exception = 'nodes' in options ? ', except those that `--nodes` refuses' : '';
      blocks.push(
        `This command takes all [settings of a node](#settings-of-a-node) as options${exception}.`,
      );
      entries = entries.filter(([key]) => !(key in nodeOptions));
    }

    const bySection = Map.groupBy(entries, (entry) => this.#find(entry, entries));
    const fresh = bySection.get(undefined);
    if (fresh) {
      blocks.push(optionsTable(fresh));
      this.#sections.push(sectionOf(command, fresh));
    }

    const links = [...bySection].flatMap(([section, known]) =>
      section
        ? [`${flagList(known.map(([key]) => key))} (see ${sectionLink(section.heading)})`]
        : [],
    );
    if (links.length > 0) {
      blocks.push(`${fresh ? 'Further options' : 'Options'}: ${links.join('; ')}.`);
    }
    return blocks;
  }

  /** The section that describes an option. Of several, the one with the most of `all` options. */
  #find(entry: Entry, all: readonly Entry[]): OptionSection | undefined {
    const count = ({ meanings }: OptionSection) =>
      all.filter((one) => meanings.has(meaningOf(one))).length;
    const candidates = this.#sections.filter(({ meanings }) => meanings.has(meaningOf(entry)));
    return candidates.sort((one, other) => count(other) - count(one))[0];
  }
}
