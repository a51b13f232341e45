import { Operator, type OperatorOptions } from './operator.ts';

export function operatorFor(_semantics: unknown, options: OperatorOptions): Operator {
  return new Operator(options);
}
