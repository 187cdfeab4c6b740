// Named parameters for Knex's builder. It takes only a number as a limit, so a parameter is a
// number that no statement has as a constant. Knex then lists these numbers in the order of the
// statement's placeholders.

export interface Parameter {
  readonly name: string;
  /** The position in the parameter's list, if it is one. */
  readonly index?: number;
}

const firstNumber = 1_000_000_000;
const parameters: Parameter[] = [];
const numberOf = (one: Parameter): number => firstNumber + parameters.push(one) - 1;

/** Stands for a value that the caller of a statement gives under this name. */
export const parameter = (name: string): number => numberOf({ name });

/** Stands for a list of `length` values that the caller of a statement gives under this name. */
export const parameterList = (name: string, length: number): number[] =>
  Array.from({ length }, (_, index) => numberOf({ name, index }));

/** The parameter that a bound value stands for. Undefined for a constant. */
export const parameterOf = (bound: unknown): Parameter | undefined =>
  parameters[Number(bound) - firstNumber];
