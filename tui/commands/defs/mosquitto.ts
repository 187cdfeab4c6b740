// Converts an `acl_file` of Mosquitto. A line without an exact equivalent is left out, so that it never allows more.
import { addressPatternFault, everyUser, isAddressPattern, topicOfPattern } from '../../../proto/address-pattern.ts';
import type { DefinitionSet } from '../../client/client.ts';
import { type Item, itemsOf, type Kind, keyOf } from '../../client/definitions/sections.ts';
import { Conversion } from './conversion.ts';

/** A `topic` or `pattern` line. */
interface Rule {
  readonly kind: string;
  /** The name of the user, or `*` for a pattern. Undefined if the user has no equivalent. */
  readonly user: string | undefined;
  readonly access: string;
  readonly filter: string;
  readonly line: string;
}

/** The user who gets the lines before the first `user` line. */
const anonymous = 'mqtt-anonymous';
/** The access word may be left out only if the topic has no space. */
const ruleLine = /^(topic|pattern) +(?:(read|write|readwrite|deny) \s*(.+)|(\S+))$/;
const reasons = {
  wildcard: 'A wildcard must be a whole level, and # must be the last one. A comment needs a line of its own.',
  file: 'Every user may still read $SYS, and use public topics that no line names. `chasqui cluster settings --closed yes` makes new topics private. `chasqui serve --registration closed` stops strangers from becoming users.',
  anonymous: `This line is only for clients without a user name. To let them in, use \`chasqui serve --mqtt-anonymous-user ${anonymous}\`. They then also get all pattern lines, whatever their deny lines say.`,
  syntax:
    'Write "user NAME", or "topic" or "pattern", then read, write, readwrite or deny, then the topic. Use ordinary spaces between the words.',
};

/** Whether a text has a line of an ACL file, and no field of YAML or JSON. */
export const isAclFile = (text: string): boolean =>
  /^[ \t]*(?:user|topic|pattern)\s/m.test(text) && !/^[ \t{"'-]*\w+["']?:/m.test(text);

/** Converts an ACL file. It says nothing about options, so users and topics keep those that they have in `broker`. */
export const fromMosquitto = (text: string, broker: DefinitionSet): Conversion => new MosquittoConversion(text, broker);

class MosquittoConversion extends Conversion {
  readonly #existing = new Map<string, Item>();

  constructor(text: string, broker: DefinitionSet) {
    super();
    for (const kind of ['user', 'topic'] as const)
      for (const item of itemsOf(broker, kind) ?? []) this.#existing.set(keyOf(kind, item), item);
    this.definitions.grants = [];
    const rules = this.#read(text);
    const denials = Map.groupBy(
      rules.filter(({ access }) => access === 'deny'),
      ({ user }) => user,
    );
    // Mosquitto tries a user's own lines first. So a user's deny beats a pattern, but not the other way round.
    const againstPatterns = [...denials].flatMap(([user, list]) => (user && user !== anonymous ? list : []));
    for (const rule of rules)
      this.#convert(rule, rule.user === everyUser ? againstPatterns : (denials.get(rule.user) ?? []));
    this.skip('file', 'acl_file', '1', reasons.file);
  }

  #asOnBroker(kind: Kind, name: string): Item {
    return this.#existing.get(keyOf(kind, { name })) ?? { name };
  }

  /** Parses the lines, and defines their users. */
  #read(text: string): Rule[] {
    const rules: Rule[] = [];
    let user: string | undefined = anonymous;
    const lines = text.split('\n').map((words, index) => ({ words: words.trim(), line: String(index + 1) }));
    for (const { words, line } of lines.filter(({ words }) => /^[^#]/.test(words))) {
      const [, name] = /^user \s*(.+)$/.exec(words) ?? [];
      const [, kind = '', access = 'readwrite', spaced = '', filter = spaced] = ruleLine.exec(words) ?? [];
      if (name !== undefined) user = this.#userNamed(name, line);
      else if (kind === '') this.issues.push({ path: line, message: reasons.syntax });
      else if (/[^/][+#]|\+[^/]|#./.test(filter)) this.issues.push({ path: line, message: reasons.wildcard });
      else rules.push({ kind, user: kind === 'pattern' ? everyUser : user, access, filter, line });
    }
    return rules;
  }

  /** Defines a user at the first mention. Returns undefined if the name has no equivalent. */
  #userNamed(name: string, line: string): string | undefined {
    if (name.toLowerCase() === anonymous) return undefined;
    if (this.find('user', { name })?.name === name) return name;
    const user = this.#asOnBroker('user', name);
    if (!this.defineUser({ ...user, name }, line)) return undefined;
    if (user.admin) this.skip('user', name, line, 'This user is an admin here, so no grant limits it.');
    if (user.name !== name) this.skip('user', name, line, `%u stands for ${user.name} here.`);
    return name;
  }

  #convert(rule: Rule, denials: readonly Rule[]): void {
    const { kind, user, access, filter, line } = rule;
    const note = (reason: string) => this.skip(kind, filter, line, reason);
    const name = topicOfPattern(filter);
    if (name !== undefined && !/^\$(?:SYS|share)(?:\/|$)/.test(filter))
      this.define('topic', { ...this.#asOnBroker('topic', name), private: true }, line);
    const fault = access === 'deny' ? undefined : faultOf(rule, denials);
    if (fault !== undefined) note(`Left out. ${fault}`);
    if (fault !== undefined || access === 'deny') return;
    if (user === anonymous && this.define('user', this.#asOnBroker('user', user), line)) note(reasons.anonymous);
    if (name === undefined) note('It holds for all topics, also private ones, but fences no public topic.');
    if (/[^/]%[uc]|%[uc][^/]/.test(filter)) note('Chasqui fills in %u and %c inside a level. Mosquitto 2.1 does not.');
    if (access !== 'read') this.grant(user, filter, 'publish', line);
    if (access !== 'write') this.grant(user, filter, 'consume', line);
  }
}

/** Says why a line cannot become a grant. Undefined if it can. */
function faultOf({ kind, user, filter }: Rule, denials: readonly Rule[]): string | undefined {
  if (user === undefined) return 'Its user has no equivalent.';
  if (/^\$SYS(?:\/|$)/.test(filter)) return 'No grant applies to $SYS. Every user may read it.';
  if (kind === 'topic' && /%[uc]/.test(filter)) return 'Mosquitto fills in %u and %c only in a pattern line.';
  if (!isAddressPattern(filter)) return `A grant cannot end at the first level. ${filter}/# also allows all below it.`;
  const denial = denials.find((one) =>
    overlap(one.user === everyUser ? filter : filter.replaceAll('%u', one.user!), one.filter),
  );
  const denied =
    denial && `Line ${denial.line} denies a part of it, and grants only add. List the allowed parts instead.`;
  return addressPatternFault(filter) ?? denied;
}

/** Whether some topic name may match both filters. A level with `%u` or `%c` may be anything. */
function overlap(a: string, b: string): boolean {
  if (/^[+#]/.test(a) && b.startsWith('$')) return false;
  const [left, right] = [a.split('/'), b.split('/')];
  for (let index = 0; index < Math.max(left.length, right.length); index++) {
    const pair = [left[index], right[index]];
    if (pair.includes('#')) return true;
    if (pair.includes(undefined) || (pair[0] !== pair[1] && !/\+|%[uc]/.test(pair.join('/')))) return false;
  }
  return true;
}
