export interface ShellCommand {
  /** The `##` heading under which the document shows the command. */
  readonly section: string;
  /** The command's line number in the document, starting at 1. */
  readonly line: number;
  /** The shell command without its prompt. Continuation lines are joined by newlines. */
  readonly command: string;
  /**
   * The output lines that the document shows below the command. If empty, any output is accepted.
   */
  readonly expected: readonly string[];
}

interface Fence {
  readonly section: string;
  readonly line: number;
  readonly info: string;
  readonly body: readonly string[];
}

const otherNamesOfShell = ['bash', 'shell', 'console', 'shell-session', 'zsh', 'fish'];

/**
 * Extracts the commands of a Markdown document's `sh` blocks, and a command that runs each `ts`
 * block and each `js` block that uses the SDK. A command starts with `$ ` and continues after a
 * trailing `\`. Other lines are its expected output. A program whose first line is a comment with a
 * file name is only saved, and the document must run it. Throws on untestable blocks: another shell
 * name, words after `sh`, output before the first command, or a saved program that no command runs.
 */
export function readShellBlocks(markdown: string): ShellCommand[] {
  return readFences(markdown).flatMap((fence) => {
    const [language = '', ...words] = fence.info.split(/\s+/);
    const isShell = language === 'sh';
    if (otherNamesOfShell.includes(language) || (isShell && words.length > 0)) {
      throw new Error(
        `line ${fence.line}: a block for the shell is marked \`sh\` and nothing else, so that it is tested`,
      );
    }
    const file = /^\/\/ ([\w-]+\.(?:mjs|ts))$/.exec(fence.body[0] ?? '')?.[1];
    if (file !== undefined) {
      return [savedProgramOf(fence, file, markdown)];
    }
    if (language === 'ts') {
      return [programOf(fence, 'program.ts')];
    }
    const usesSdk =
      language === 'js' && fence.body.some((line) => line.endsWith("from 'chasqui-client';"));
    if (usesSdk) {
      return [programOf(fence, 'program.mjs')];
    }
    return isShell ? readCommands(fence) : [];
  });
}

function readFences(markdown: string): Fence[] {
  const fences: Fence[] = [];
  const lines = markdown.split('\n');
  let section = '';
  for (let index = 0; index < lines.length; index += 1) {
    const info = /^\s*```(.*)$/.exec(lines[index]!)?.[1];
    section = /^## (.+)$/.exec(lines[index]!)?.[1] ?? section;
    if (info === undefined) {
      continue;
    }
    const length = lines.slice(index + 1).findIndex((line) => /^\s*```\s*$/.test(line));
    if (length < 0) {
      throw new Error(`line ${index + 1}: the block is not closed`);
    }
    fences.push({
      section,
      line: index + 1,
      info: info.trim(),
      body: lines.slice(index + 1, index + 1 + length),
    });
    index += length + 1;
  }
  return fences;
}

function saving({ body }: Fence, file: string): string {
  return [`cat > ${file} <<'END'`, ...body, 'END'].join('\n');
}

function savedProgramOf(fence: Fence, file: string, markdown: string): ShellCommand {
  if (!markdown.includes(`\n$ node ${file}`)) {
    throw new Error(`line ${fence.line}: no command runs ${file}`);
  }
  return { section: fence.section, line: fence.line, command: saving(fence, file), expected: [] };
}

function programOf(fence: Fence, file: string): ShellCommand {
  return {
    section: fence.section,
    line: fence.line,
    command: `${saving(fence, file)}\nnode ${file}`,
    expected: [],
  };
}

function readCommands({ section, line, body }: Fence): ShellCommand[] {
  const commands: { section: string; line: number; command: string; expected: string[] }[] = [];
  let continues = false;
  for (const [index, text] of body.entries()) {
    const last = commands.at(-1);
    if (continues) {
      last!.command += `\n${text}`;
    } else if (text.startsWith('$ ')) {
      commands.push({ section, line: line + index + 1, command: text.slice(2), expected: [] });
    } else if (last !== undefined) {
      last.expected.push(text);
    } else {
      throw new Error(`line ${line + index + 1}: a command begins with "$ "`);
    }
    continues = (continues || text.startsWith('$ ')) && text.endsWith('\\');
  }
  if (commands.length === 0) {
    throw new Error(`line ${line}: the block has no command`);
  }
  return commands;
}
