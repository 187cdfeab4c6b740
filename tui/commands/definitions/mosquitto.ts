// Converts the files of Mosquitto. A line without an exact equivalent is left out, so that it never
// allows more.
import type { Permission } from '../../../proto/access-table.ts';
import {
  mosquittoHashPattern,
  mosquittoHashRule,
} from '../../../proto/shared/text/mosquitto-hash.ts';
import {
  addressPatternProblem,
  everyUser,
  isAddressPattern,
  topicOfPattern,
} from '../../../proto/shared/text/topics/grant-address-pattern.ts';
import type { DefinitionSet } from '../../client/client.ts';
import { type DefinitionItem, type DefinitionKind, itemsOf, keyOf } from '../../client/internal.ts';
import { DefinitionsConverter, manualGrantText } from './converter-base.ts';
import type { MosquittoFiles, MosquittoLine, MosquittoSetting } from './mosquitto-files.ts';
import {
  allowsAnonymous,
  anonymous,
  skippedSettings,
  unknownAccessSetting,
} from './mosquitto-skipped-settings.ts';

/** A `topic` or `pattern` line. */
interface Rule {
  readonly kind: string;
  /** The name of the user, or `*` for a pattern. Undefined if the user has no equivalent. */
  readonly user: string | undefined;
  readonly access: string;
  readonly filter: string;
  readonly at: string;
}

/** The `deny` lines of each user. */
type Denials = ReadonlyMap<string | undefined, readonly Rule[]>;

/** The access word may be left out only if the topic has no space. */
const ruleLine = /^(topic|pattern) +(?:(read|write|readwrite|deny) \s*(.+)|(\S+))$/;
const hashForm = new RegExp(mosquittoHashPattern);
const namesShownMax = 10;
const reasons = {
  wildcard:
    'A wildcard must be a whole level, and # must be the last one. A comment needs a line of its own.',
  file: 'Every user may still read $SYS, and use public topics that no line names. `chasqui cluster settings --closed yes` makes new topics private. `chasqui serve --registration closed` stops strangers from becoming users.',
  anonymous: `This line is only for clients without a user name. To let them in, use \`chasqui serve --mqtt-anonymous-user ${anonymous}\`. They then also get all pattern lines, whatever their deny lines say.`,
  syntax:
    'Write "user NAME", or "topic" or "pattern", then read, write, readwrite or deny, then the topic. Use ordinary spaces between the words.',
  will: "A device whose will is outside its permissions cannot connect. Mosquitto lets it in. Grant each will's topic.",
  retention:
    'A new topic keeps all messages for 7 days, up to 1 GiB. Mosquitto keeps only retained ones. `chasqui topic update NAME --retention 1h` keeps less.',
  noAcl:
    'There is no acl_file, so each of these users gets a grant for #. It holds for all topics, also private ones.',
  messages:
    'Retained messages and sessions are not imported. Copy the messages with a bridge, whose user needs grants to publish and consume. See docs/coming-from.md#moving-from-mosquitto.',
  allowAnonymous: `Add \`--mqtt-anonymous-user ${anonymous}\` to \`chasqui serve\`. That holds for all listeners.`,
  anyName:
    'Mosquitto takes any user name without a password_file. For that, also add `--mqtt-unknown-users anonymous`.',
  shortPassword: 'A password under 8 bytes works only over MQTT, and an empty one never.',
  otherHash: `The password is not imported, because it is not ${mosquittoHashRule}. Set it with \`chasqui user passwd\`. For passwords in plain text, first run \`mosquitto_passwd -U\`.`,
};

/**
 * Converts the files. They set no options, so users and topics keep their options from `broker`.
 */
export const fromMosquitto = (files: MosquittoFiles, broker: DefinitionSet): DefinitionsConverter =>
  new MosquittoConversion(files, broker);

class MosquittoConversion extends DefinitionsConverter {
  readonly #files: MosquittoFiles;
  /**
   * A setting that may limit permissions in an unknown way. If there is one, nobody gets a grant
   * for `#`.
   */
  readonly #doubt: MosquittoSetting | undefined;
  readonly #existing = new Map<string, DefinitionItem>();

  constructor(files: MosquittoFiles, broker: DefinitionSet) {
    super();
    this.#files = files;
    this.#doubt =
      unknownAccessSetting(files.settings ?? []) ??
      (files.acl ? undefined : files.foreignDirectory);
    if (files.paths) {
      this.skip('files', 'read', files.start, files.paths.join(', '));
    }
    for (const kind of ['user', 'topic'] as const) {
      for (const item of itemsOf(broker, kind) ?? []) {
        this.#existing.set(keyOf(kind, item), item);
      }
    }
    this.definitions.grants = [];
    if (files.passwords) {
      this.#convertPasswords(files.passwords);
    }
    if (files.settings) {
      this.#convertSettings(files.settings);
    }
    if (files.acl) {
      this.#convertAcl(files.acl);
    }
    this.skip('file', files.settings ? 'mosquitto.conf' : 'acl_file', files.start, reasons.file);
  }

  #asOnBroker(kind: DefinitionKind, name: string): DefinitionItem {
    return this.#existing.get(keyOf(kind, { name })) ?? { name };
  }

  #isNew(kind: DefinitionKind, { name }: DefinitionItem): boolean {
    return !this.#existing.has(keyOf(kind, { name }));
  }

  #userNames(): string[] {
    return (this.definitions.users ?? []).map(({ name }) => String(name));
  }

  /**
   * Defines the users of a password file. No note repeats a line, because it may hold a password.
   */
  #convertPasswords(lines: readonly MosquittoLine[]): void {
    const kept: string[] = [];
    for (const { words, at } of lines) {
      const [, name, hash = ''] =
        /^(.+):(\$\w+\$.+\$.+)$/.exec(words) ?? /^(.+?):(.*)$/.exec(words) ?? [];
      if (name === undefined) {
        this.issues.push({ path: at, message: 'Write a name, a colon and a hash.' });
        continue;
      }
      if (this.find('user', { name })?.name === name) {
        this.issues.push({
          path: at,
          message: `The user ${name} has a second password here. Remove one.`,
        });
        continue;
      }
      if (this.#userNamed(name, at) === undefined) {
        continue;
      }

      if (!this.#isNew('user', { name })) {
        kept.push(name);
      } else if (hashForm.test(hash)) {
        Object.assign(this.find('user', { name })!, { passwordHash: hash });
      } else {
        this.skip('user', name, at, reasons.otherHash);
      }
    }
    const { start } = this.#files;
    const more = kept.length > namesShownMax ? ` and ${kept.length - namesShownMax} more` : '';
    const keptNames = kept.slice(0, namesShownMax).join(', ') + more;
    if (kept.length > 0) {
      this.skip('users', keptNames, start, 'They exist already, and keep their Chasqui password.');
    }
    this.skip('file', 'password_file', start, reasons.shortPassword);
  }

  #convertSettings(settings: readonly MosquittoSetting[]): void {
    const { start, acl, passwords } = this.#files;
    this.skipped.push(...skippedSettings(settings));
    if (allowsAnonymous(settings)) {
      this.define('user', this.#asOnBroker('user', anonymous), start);
      this.skip(
        'allow_anonymous',
        'true',
        start,
        `${reasons.allowAnonymous}${passwords ? '' : ` ${reasons.anyName}`}`,
      );
    }
    this.skip('messages', 'retained', start, reasons.messages);
    if (acl) {
      return;
    }
    if (!this.#doubt) {
      this.skip('file', 'acl_file', start, reasons.noAcl);
    }
    for (const user of this.#userNames()) {
      this.#grant({ user, access: 'readwrite', filter: '#', at: start });
    }
  }

  #convertAcl(lines: readonly MosquittoLine[]): void {
    const rules = this.#read(lines);
    const denials = Map.groupBy(
      rules.filter(({ access }) => access === 'deny'),
      ({ user }) => user,
    );
    for (const rule of rules) {
      this.#convert(rule, denials);
    }
    const { start } = this.#files;
    if (this.definitions.topics?.some((topic) => this.#isNew('topic', topic))) {
      this.skip('topics', 'retention', start, reasons.retention);
    }
    this.skip('messages', 'wills', start, reasons.will);
  }

  /** Parses the lines of an ACL file, and defines their users. */
  #read(lines: readonly MosquittoLine[]): Rule[] {
    const rules: Rule[] = [];
    const { settings } = this.#files;
    let user = settings === undefined || allowsAnonymous(settings) ? anonymous : undefined;
    for (const { words, at } of lines) {
      const [, name] = /^user \s*(.+)$/.exec(words) ?? [];
      const [, kind = '', access = 'readwrite', spaced = '', filter = spaced] =
        ruleLine.exec(words) ?? [];
      if (name !== undefined) {
        user = this.#userNamed(name, at);
      } else if (kind === '') {
        this.issues.push({ path: at, message: reasons.syntax });
      } else if (/[^/][+#]|\+[^/]|#./.test(filter)) {
        this.issues.push({ path: at, message: reasons.wildcard });
      } else {
        rules.push({ kind, user: kind === 'pattern' ? everyUser : user, access, filter, at });
      }
    }
    return rules;
  }

  /** Defines a user at the first mention. Returns undefined if the name has no equivalent. */
  #userNamed(name: string, at: string): string | undefined {
    if (name.toLowerCase() === anonymous) {
      this.skip('user', name, at, 'The name is for anonymous clients.');
      return undefined;
    }
    const defined = this.find('user', { name });
    if (defined?.name === name) {
      return name;
    }
    const user = defined ?? this.#asOnBroker('user', name);
    if (user.name !== name && this.#files.settings) {
      this.issues.push({
        path: at,
        message: `The users ${name} and ${user.name} differ only by case. Rename ${name}.`,
      });
      return undefined;
    }
    if (!this.defineUser({ ...user, name }, at)) {
      return undefined;
    }
    if (user.admin) {
      this.skip('user', name, at, 'This user is an admin here, so no grant limits it.');
    }
    if (user.name !== name) {
      this.skip('user', name, at, `%u stands for ${user.name} here.`);
    }
    return name;
  }

  #convert(rule: Rule, denials: Denials): void {
    const { kind, user, access, filter, at } = rule;
    const warn = (reason: string) => this.skip(kind, filter, at, reason);
    const name = topicOfPattern(filter);
    if (name !== undefined && !/^\$(?:SYS|share)(?:\/|$)/.test(filter)) {
      this.define('topic', { ...this.#asOnBroker('topic', name), private: true }, at);
    }
    const problem = access === 'deny' ? undefined : problemOf(rule, denials.get(user) ?? []);
    if (problem !== undefined) {
      warn(`Left out. ${problem}`);
    }
    if (problem !== undefined || access === 'deny') {
      return;
    }
    if (user === anonymous && this.define('user', this.#asOnBroker('user', user), at)) {
      warn(reasons.anonymous);
    }
    if (name === undefined && !this.#isWithheld(filter)) {
      warn('It holds for all topics, also private ones, but fences no public topic.');
    }
    if (/[^/]%[uc]|%[uc][^/]/.test(filter)) {
      warn('Chasqui fills in %u and %c inside a level. Mosquitto 2.1 does not.');
    }
    const users = user === everyUser ? this.#usersOfPattern(rule, denials) : [user];
    for (const one of users) {
      this.#grant({ ...rule, user: one });
    }
  }

  /**
   * The users who get a pattern: `*`, or each user by name if some must not get it. A user's deny
   * beats a pattern.
   */
  #usersOfPattern({ filter, at }: Rule, denials: Denials): string[] {
    const denialOf = (user: string) => denialAgainst(filter, denials.get(user) ?? []);
    const denied = this.#userNames().filter((user) => user !== anonymous && denialOf(user));
    if (denied.length === 0) {
      return [everyUser];
    }
    const cause = `${denialOf(denied[0]!)!.at} denies a part of this pattern to ${denied[0]}, and grants only add.`;
    if (!this.#files.passwords) {
      const wayOut =
        'Apply a mosquitto.conf with a password_file, so that the other users get it by name. Or remove that line.';
      this.issues.push({ path: at, message: `${cause} ${wayOut}` });
      return [];
    }
    const reason = `Left out for ${denied.join(', ')}. ${cause} The other users get it by name, so a new user needs a grant.`;
    this.skip('pattern', filter, at, reason);
    return this.#userNames().filter(
      (user) => !denialOf(user) && !(user === anonymous && filter.includes('%u')),
    );
  }

  #grant({ user, access, filter, at }: Omit<Rule, 'kind'>): void {
    const permissions: Permission[] =
      access === 'readwrite' ? ['publish', 'consume'] : [access === 'read' ? 'consume' : 'publish'];
    if (!this.#isWithheld(filter)) {
      for (const permission of permissions) {
        this.grant(user, filter, permission, at);
      }
      return;
    }
    const cause = `Left out, because the import cannot tell how ${this.#doubt!.key} limits permissions.`;
    this.skip(
      'grant',
      `${user}/${filter}`,
      this.#doubt!.at,
      `${cause} ${manualGrantText(user!, filter, permissions)}`,
    );
  }

  /** Whether a filter stands for all topics, and the files leave a doubt about permissions. */
  #isWithheld(filter: string): boolean {
    return this.#doubt !== undefined && /^(?:\+\/)*#$/.test(filter);
  }
}

/** Says why a line cannot become a grant. Undefined if it can. */
function problemOf({ kind, user, filter }: Rule, denials: readonly Rule[]): string | undefined {
  if (user === undefined) {
    return 'Its user cannot log in here.';
  }
  if (/^\$SYS(?:\/|$)/.test(filter)) {
    return 'No grant applies to $SYS. Every user may read it.';
  }
  if (kind === 'topic' && /%[uc]/.test(filter)) {
    return 'Mosquitto fills in %u and %c only in a pattern line.';
  }
  if (!isAddressPattern(filter)) {
    return `A grant cannot end at the first level. ${filter}/# also allows all below it.`;
  }
  const denial = denialAgainst(filter, denials);
  const denied =
    denial &&
    `${denial.at} denies a part of it, and grants only add. List the allowed parts instead.`;
  return addressPatternProblem(filter) ?? denied;
}

const denialAgainst = (filter: string, denials: readonly Rule[]) =>
  denials.find((one) =>
    overlap(one.user === everyUser ? filter : filter.replaceAll('%u', one.user!), one.filter),
  );

/** Whether some topic name may match both filters. A level with `%u` or `%c` may be anything. */
function overlap(a: string, b: string): boolean {
  if (/^[+#]/.test(a) && b.startsWith('$')) {
    return false;
  }
  const left = a.split('/');
  const permission = b.split('/');
  for (let index = 0; index < Math.max(left.length, permission.length); index++) {
    const pair = [left[index], permission[index]];
    if (pair.includes('#')) {
      return true;
    }
    if (pair.includes(undefined) || (pair[0] !== pair[1] && !/\+|%[uc]/.test(pair.join('/')))) {
      return false;
    }
  }
  return true;
}
