import type { Query } from '../shared/log-client.ts';
import type { Answer } from '../shared/state-machine.ts';

export type RpcMessage =
  | { readonly type: 'calls'; readonly calls: readonly Query[] }
  | { readonly type: 'result'; readonly id: string; readonly answer: Answer };

/** The unique id of a request. Every retry has the same id, even through another node. */
export function idOf({ client, sequence }: Query): string {
  return `${client}.${sequence}`;
}
