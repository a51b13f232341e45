import type { RequestId } from '../../core/world/node-program.ts';

/** A request in flight to a node. */
export interface Request {
  readonly id: RequestId;
  readonly query: unknown;
}

/** A response in flight to a client, or a connection error. */
export interface Answer {
  readonly id: number;
  readonly answer: unknown;
  readonly broken?: 'refused' | 'reset';
}

/** The content of a response as traces show it. */
export function contentOf({ answer, broken }: Answer): unknown {
  return broken === undefined ? answer : `connection ${broken}`;
}
