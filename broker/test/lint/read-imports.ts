export interface Import {
  /** The imported path or package name, as written in the source. */
  readonly specifier: string;
  /**
   * How the module is imported. The compiler erases `type` imports, and `dynamic` ones load on
   * demand.
   */
  readonly kind: 'value' | 'type' | 'dynamic';
}

/**
 * Matches `import … from` and `export … from`. Only at the start of a line, to skip code in
 * template strings.
 */
const fromClause =
  /^(?:import|export)\s+(type\s+)?(?:[\w$*{][^'"`;()]*?)\s*from\s+['"]([^'"\n]+)['"]/gm;
const bareImport = /^import\s+['"]([^'"\n]+)['"]/gm;
const importCall = /(typeof\s+)?(?<![\w.'"`])import\(\s*([^)]*?)\s*\)(\.\w)?/g;
const requireCall = /(?<![\w.'"`])(?:createRequire|require)\(/;

/**
 * Lists the imports in TypeScript source. A specifier that is not a string literal is reported as
 * `(computed)`.
 */
export function readImports(source: string): Import[] {
  const code = withoutComments(source);
  const imports: Import[] = [];
  for (const [, type, specifier] of code.matchAll(fromClause)) {
    imports.push({ specifier: specifier!, kind: type === undefined ? 'value' : 'type' });
  }
  for (const [, specifier] of code.matchAll(bareImport)) {
    imports.push({ specifier: specifier!, kind: 'value' });
  }
  for (const [, typeOf, argument, member] of code.matchAll(importCall)) {
    const literal = /^['"]([^'"]+)['"]$/.exec(argument!)?.[1];
    const kind = typeOf !== undefined || member !== undefined ? 'type' : 'dynamic';
    imports.push({ specifier: literal ?? '(computed)', kind });
  }
  if (requireCall.test(code)) {
    imports.push({ specifier: '(computed)', kind: 'value' });
  }
  return imports;
}

/** Removes comments that stand on their own lines, which is enough for formatted source. */
export function withoutComments(source: string): string {
  return source.replace(/^\s*\/\*[\s\S]*?\*\/[ \t]*$/gm, '').replace(/^\s*\/\/.*$/gm, '');
}
