import type { RequestId } from '../../core/world/node-program.ts';

/** A request on its way to a node. */
export interface Request {
  readonly id: RequestId;
  readonly query: unknown;
}

/** Answer to a request on its way back, or the notice that the connection broke. */
export interface Answer {
  readonly id: number;
  readonly answer: unknown;
  readonly broken?: 'refused' | 'reset';
}

/** Content of an answer as traces show it. */
export function contentOf({ answer, broken }: Answer): unknown {
  return broken === undefined ? answer : `connection ${broken}`;
}
