// An old Node must be able to load this file. deploy/build/check-machine.cjs has the same checks for
// a clone that is not built yet.
const { node } = process.versions;

/** The sentence for the user if this Node is too old. */
export const oldNodeProblem =
  Number.parseInt(node, 10) < 26
    ? `Node ${node} is too old: install Node 26 or newer from https://nodejs.org.`
    : undefined;

const hasSmallIcu = Reflect.get(process.config.variables, 'icu_small') === true;

/**
 * The sentence for the user if this Node has ICU's data only for English. It would crash in
 * `Intl.Segmenter`, which tables and the terminal UI need.
 */
export const smallIcuProblem =
  hasSmallIcu && Intl.Collator.supportedLocalesOf('es').length === 0
    ? "This Node has only a small ICU: install your system's package nodejs-full-i18n, or Node from https://nodejs.org."
    : undefined;
