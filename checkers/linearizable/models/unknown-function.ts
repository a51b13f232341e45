import { list } from '../../history/describe.ts';
import { MalformedOp } from '../../history/malformed.ts';

/** Creates the error for an operation `f` that the model does not support. */
export function unknownFunction(model: string, f: string, supported: readonly string[]): MalformedOp {
  return new MalformedOp(
    `the model ${model} has no function "${f}", only ${list(supported)}: choose another model`,
  );
}
