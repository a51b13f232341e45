import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Engine, EngineError, type HeldImage } from './engine.ts';

/** An `Engine` call, sent as one line of JSON. */
export type EngineRequest =
  | { readonly call: 'describe' }
  | { readonly call: 'find' | 'pull'; readonly name: string }
  | { readonly call: 'save'; readonly image: HeldImage; readonly file: string }
  | {
      readonly call: 'build';
      readonly name: string;
      readonly flags: readonly string[];
      readonly input?: string | undefined;
    };

export type EngineAnswer = { readonly result?: unknown } | { readonly error: string };

/**
 * A proxy for the host's engine, used when Momus has started itself in a container. The outer Momus process serves the
 * calls on `socket`.
 */
export async function engineOutside(socket: string): Promise<Engine> {
  const ask = async <Result = void>(request: EngineRequest): Promise<Result> => {
    const connection = connect(socket);
    connection.write(`${JSON.stringify(request)}\n`);
    const answer: EngineAnswer = JSON.parse(await text(connection));
    if ('error' in answer) throw new EngineError(answer.error);
    return answer.result as Result;
  };
  return {
    ...(await ask<Pick<Engine, 'client' | 'version'>>({ call: 'describe' })),
    find: (name) => ask({ call: 'find', name }),
    pull: (name) => ask({ call: 'pull', name }),
    save: (image, file) => ask({ call: 'save', image, file }),
    build: (name, flags, input) => ask({ call: 'build', name, flags, input }),
  };
}
