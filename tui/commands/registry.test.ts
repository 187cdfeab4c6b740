import { spawnSync } from 'node:child_process';

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { optionName } from '../text/format-option-values.ts';
import { nounAndVerb, optionsOf } from './command.ts';
import { bashCompletion } from './completion/bash-completion.ts';
import { fishCompletion } from './completion/fish-completion.ts';
import { argumentText, type ParsedCommandLine, parseArguments } from './parse-arguments.ts';
import { commandNames, loadCommands, loadCommandsForHelp, nouns } from './registry.ts';

const registry = await loadCommands();

/**
 * Parses with only the command that `argv` names, if it names one: a parser of all commands is slow
 * to build.
 */
function parse(...argv: string[]): ParsedCommandLine {
  const named = registry.filter(({ name }) =>
    name.split(' ').every((word, index) => word === argv[index]),
  );
  return parseArguments(
    argv,
    { version: '0.0.0', commands: named.length > 0 ? named : registry, nouns },
    100,
  );
}

/** The `chasqui` commands of a line, each as a shell would split it. */
function commandsOf(line: string): string[][] {
  const parts = line.replace(/^source <\((.*)\)$/, '$1').split(/ \| (?=chasqui)/);
  return parts.map(wordsOf).filter(([program]) => program === 'chasqui');
}

/** A pipe or redirection ends the command. */
function wordsOf(line: string): string[] {
  const words = [...line.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map(
    ([, single, double, bare]) => single ?? double ?? bare!,
  );
  const end = words.findIndex((word) => /^[|<>]/.test(word));
  return end < 0 ? words : words.slice(0, end);
}

test('every command is registered under its own name', async () => {
  for (const { name } of registry) {
    const found = await loadCommands(name.split(' '));
    assert.ok(
      found.some((command) => command.name === name),
      name,
    );
  }
});

test('help loads few commands, and prints the same page as with all of them', async () => {
  for (const line of [
    '--help',
    '--help queue ls',
    'cluster',
    'help queue send',
    'queue list -h',
    '--json user -h',
  ]) {
    const argv = line.split(' ');
    const commands = await loadCommandsForHelp(argv);
    assert.ok(commands.length < registry.length / 3, line);
    assert.equal(
      parseArguments(argv, { version: '0.0.0', names: commandNames, commands, nouns }, 100),
      parseArguments(argv, { version: '0.0.0', commands: registry, nouns }, 100),
    );
  }
});

test('no two commands share a name, and every noun is introduced', () => {
  const names = registry.map(({ name }) => name);
  assert.is(new Set(names).size, names.length);
  const withVerb = new Set(
    registry.map(nounAndVerb).flatMap(([noun, verb]) => (verb === undefined ? [] : [noun])),
  );
  assert.equal(new Set(Object.keys(nouns)), withVerb);
});

test('every command has a summary, and an example of its own that it accepts', () => {
  for (const { name, summary, examples } of registry) {
    assert.match(summary, /^[A-Z][^\n]*[^.\n]$/, name);
    const ran: string[] = [];
    for (const example of examples) {
      const named = commandsOf(example).map((words) => {
        const parsed = parse(...words.slice(1));
        return parsed.kind === 'run' ? parsed.command.name : parsed.kind;
      });
      ran.push(...named);
    }
    assert.ok(ran.includes(name), `an example of ${name} runs it`);
  }
});

test('all options describe their default in the same words', () => {
  for (const command of registry) {
    for (const [key, { describe }] of Object.entries(optionsOf(command))) {
      const label = `${command.name} --${optionName(key)}: ${describe}`;
      assert.not.match(describe, /unless told|by default|defaults to/i, label);
      assert.match(describe, /^[A-Z$][^\n]*[^.\n]$/, label);
    }
  }
});

test('no option hides another: names and letters are unique within a command', () => {
  for (const command of registry) {
    const options = optionsOf(command);
    const letters = Object.values(options).flatMap(({ short = [] }) => short);
    assert.is(new Set(letters).size, letters.length, command.name);
    assert.not.ok('help' in options || 'version' in options, command.name);
  }
});

test('help names every command, every argument and every option', () => {
  const page = (...argv: string[]) => (parse(...argv, '--help') as { text: string }).text;
  const firstPage = page();
  const nounPages = new Map(Object.keys(nouns).map((noun) => [noun, page(noun)]));
  for (const command of registry) {
    const [noun, verb] = nounAndVerb(command);
    assert.match(firstPage, new RegExp(`^  ${noun}\\b`, 'm'));
    if (verb !== undefined) {
      assert.match(nounPages.get(noun)!, new RegExp(`^  ${verb}\\b`, 'm'));
    }
    const own = page(...command.name.split(' '));
    for (const key of Object.keys(optionsOf(command))) {
      assert.match(own, `--${optionName(key)}`);
    }
    for (const argument of Object.entries(command.arguments)) {
      assert.match(own, new RegExp(`^  ${/\w+/.exec(argumentText(...argument))}\\b`, 'm'));
    }
    for (const example of command.examples) {
      assert.ok(own.includes(example), example);
    }
  }
});

test('help lists commands, verbs and options under headings, and ends with examples', () => {
  const page = (line: string) => (parse(...line.split(' ')) as { text: string }).text;
  assert.match(
    page('--help'),
    /\nStart:\n {2}up .*\nMessages:.*\nWatch:.*\nAccess:.*\nOperate:.*\n {2}chasqui up\n/s,
  );
  assert.match(
    page('queue --help'),
    /\nManage:.*\nSend and receive:.*\nInspect:.*\nSettle:.*\nRepair:.*\nDelete:/s,
  );
  assert.not.match(page('queue --help') + page('sub --help') + page('schedule --help'), '<name>');
  assert.match(page('queue create --help'), /\nWebhook:\n {2}--webhook </);
  const everyday = /\nOptions:(.*?)\n\n/s.exec(page('up --help'))![1]!.match(/^ {2}--\S+/gm);
  assert.equal(everyday?.join(''), '  --data  --config  --listen  --sqs  --nodes');
  for (const noun of Object.keys(nouns)) {
    assert.match(page(`${noun} --help`), /\nExamples:\n {2}\S/);
  }
});

test('list is another name for ls, and a synonym is suggested before a similar spelling', () => {
  assert.is(
    (parse('sub', 'list') as Extract<ParsedCommandLine, { kind: 'run' }>).command.name,
    'sub ls',
  );
  assert.throws(() => parse('topic', 'send', 'a'), /'send' \(Did you mean publish\?\);/);
});

test('help speaks only of commands that exist', () => {
  const known = new Set(registry.map(({ name }) => name));
  const pages = registry.map(
    ({ name }) => (parse(...name.split(' '), '--help') as { text: string }).text,
  );
  for (const page of pages) {
    for (const [, words] of page
      .replace(/\s+/g, ' ')
      .matchAll(/(?<![/\w])chasqui ([a-z]+(?: [a-z][a-z-]*)?)/g)) {
      const [noun, verb] = words!.split(' ');
      assert.ok(known.has(noun!) || known.has(`${noun} ${verb}`), words);
    }
  }
});

/** The completions that bash offers after each of the lines. */
function completionsOf(lines: readonly string[]): string[][] {
  const calls = lines.map((line) => {
    const words = line.split(' ');
    return `COMP_WORDS=(${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length - 1}
      COMPREPLY=(); _chasqui; printf '%s\\n' "\${COMPREPLY[@]}" ==`;
  });
  const program = [bashCompletion(registry), ...calls].join('\n');
  const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', program], {
    encoding: 'utf8',
    cwd: '/',
  });
  assert.is(stderr, '');
  return stdout
    .split('==\n')
    .map((completions) => completions.split('\n').filter((word) => word !== ''));
}

const completed = (line: string): string[] => completionsOf([line])[0]!;

test('bash completes nouns, verbs, options and choices', () => {
  assert.equal(completed('chasqui que'), ['queue']);
  assert.equal(completed('chasqui queue re'), [
    'resume',
    'receive',
    'reject',
    'release',
    'redrive',
    'retry',
    'resend',
  ]);
  assert.equal(completed('chasqui queue create orders --max'), [
    '--max-attempts',
    '--max-length',
    '--max-bytes',
    '--max-leased',
    '--max-leased-per-key',
    '--max-hold',
  ]);
  assert.equal(completed('chasqui queue ls --sort '), [
    'name',
    'depth',
    'bytes',
    'ready',
    'leased',
    'scheduled',
    'dead',
    'consumers',
    'rate',
    'in',
    'out',
    'trouble',
    'oldest',
    'severity',
  ]);
  assert.equal(completed('chasqui completion z'), ['zsh']);
  assert.equal(completed('chasqui whoami --ver'), []);
  assert.ok(completed('chasqui queue send orders -f /et').includes('/etc'));
  assert.ok(completed('chasqui queue work orders -- /bi').includes('/bin'));
});

test('bash knows every command and option of the registry', () => {
  const offered = completionsOf(registry.map(({ name }) => `chasqui ${name} --`));
  for (const [index, command] of registry.entries()) {
    const wanted = Object.keys(optionsOf(command)).map((key) => `--${optionName(key)}`);
    assert.equal(new Set(offered[index]), new Set([...wanted, '--help']), command.name);
  }
});

test('fish has a rule for every command and option', () => {
  const script = fishCompletion(registry, nouns);
  for (const command of registry) {
    const [noun, verb] = nounAndVerb(command);
    assert.ok(script.includes(` -a ${verb ?? noun} -d `), command.name);
    for (const key of Object.keys(optionsOf(command))) {
      assert.ok(script.includes(`-l ${optionName(key)} `), key);
    }
  }
});

test.run();
