import { spawn } from 'node:child_process';

/**
 * What is known about a copy. `copied`: a clipboard tool took it. `asked`: only the terminal got
 * it, and terminals do not say whether they obey. `no tool`: the same, on a desktop where a
 * clipboard tool would help.
 */
export type CopyResult = 'copied' | 'asked' | 'no tool';

type Command = readonly [program: string, ...args: string[]];

const toolTimeoutMs = 5_000;

/** Copies bytes to the clipboard of the user's own machine, also over ssh. */
export async function copyToClipboard(
  bytes: Uint8Array,
  terminal: { write(text: string): unknown },
  env: NodeJS.ProcessEnv,
  platform = process.platform,
): Promise<CopyResult> {
  // Only this sequence (OSC 52) crosses ssh. xterm, the terminals of GNOME and Xfce, and Apple's
  // Terminal ignore it.
  terminal.write(`\u001b]52;c;${Buffer.from(bytes).toString('base64')}\u0007`);
  const tools = desktopTools(env, platform);
  for (const tool of tools) {
    if (await feed(tool, bytes, env)) {
      return 'copied';
    }
  }
  // By default, tmux ignores the sequence from a program, but sends its own for this command.
  if (env.TMUX) {
    await feed(['tmux', 'load-buffer', '-w', '-'], bytes, env);
  }
  return tools.length > 0 && platform !== 'darwin' ? 'no tool' : 'asked';
}

/**
 * The tools that may reach the user's clipboard. Over ssh, they would fill that of the wrong
 * machine.
 */
function desktopTools(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): Command[] {
  if (env.SSH_CONNECTION) {
    return [];
  }
  if (platform === 'darwin') {
    return [['pbcopy']];
  }
  const tools: Command[] = [];
  if (env.WAYLAND_DISPLAY) {
    tools.push(['wl-copy']);
  }
  if (env.DISPLAY) {
    tools.push(['xclip', '-selection', 'clipboard'], ['xsel', '--clipboard', '--input']);
  }
  return tools;
}

/** Runs a tool with the bytes as its input. Resolves with whether it succeeded. */
function feed(
  [program, ...args]: Command,
  bytes: Uint8Array,
  env: NodeJS.ProcessEnv,
): Promise<boolean> {
  const tool = spawn(program, args, {
    stdio: ['pipe', 'ignore', 'ignore'],
    // pbcopy takes the encoding from the locale.
    env: program === 'pbcopy' ? { ...env, LC_ALL: 'en_US.UTF-8' } : env,
    // On Linux, a child of the tool stays to serve the clipboard. Ctrl-Z or a closed terminal must
    // not stop it.
    detached: true,
  });
  const timer = setTimeout(() => tool.kill('SIGKILL'), toolTimeoutMs);
  tool.stdin.on('error', () => {}).end(bytes);
  return new Promise<boolean>((resolve) => {
    tool.on('error', () => resolve(false));
    tool.on('exit', (code) => resolve(code === 0));
  }).finally(() => clearTimeout(timer));
}
