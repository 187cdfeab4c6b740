import { ContextStore } from '../../client/internal.ts';
import { quoteWord } from '../../text/shell-quote.ts';
import type { CommonValues } from '../common-options.ts';
import type { Env } from '../shell/shell.ts';

const probesMax = 10;

const isOnThisMachine = (url: string): boolean =>
  URL.canParse(url) && /^(?:127(?:\.\d+){3}|localhost|\[::1\])$/.test(new URL(url).hostname);

/**
 * Names a saved context of this machine that responds, for a command whose current context does
 * not. Returns nothing if the user chose the connection. The probes carry no token.
 */
export async function suggestOtherContext(
  common: CommonValues,
  env: Env,
): Promise<string | undefined> {
  const { url, context, token } = common;
  if (url || context || token || env.CHASQUI_URL || env.CHASQUI_CONTEXT || env.CHASQUI_TOKEN) {
    return undefined;
  }
  const { probeNode } = await import('../contexts/probe-node.ts');
  const { hasNodeAddress } = await import('./choose-login-context.ts');
  const { current, contexts } = await new ContextStore().read();
  const silent = current === undefined ? undefined : contexts[current];
  if (silent === undefined) {
    return undefined;
  }
  const probes = Object.entries(contexts)
    .map(([name, { nodes, ca }]) => ({ name, ca, nodes: nodes.filter(isOnThisMachine) }))
    .filter(({ nodes }) => nodes.length > 0 && !nodes.some((node) => hasNodeAddress(silent, node)))
    .slice(0, probesMax)
    .map(({ name, nodes, ca }) =>
      Promise.all(nodes.map((node) => probeNode(node, ca))).then(
        (failures) => (failures.includes(undefined) ? name : undefined),
        () => undefined,
      ),
    );
  // The context that was saved first wins, such as `local` before `bob@local`.
  for (const probe of probes) {
    const name = await probe;
    if (name === undefined) {
      continue;
    }
    return `The context ${current} does not respond, but ${name} does: \`chasqui context use ${quoteWord(name)}\` switches to it.`;
  }
  return undefined;
}
