import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Engine, EngineError, type EngineImage } from './engine.ts';

/** An `Engine` call, sent as one line of JSON. */
export type EngineRequest =
  | { readonly call: 'describe' }
  | { readonly call: 'find' | 'pull'; readonly name: string }
  | { readonly call: 'save'; readonly image: EngineImage; readonly file: string }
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
  const send = async <Result = void>(request: EngineRequest): Promise<Result> => {
    const connection = connect(socket);
    connection.write(`${JSON.stringify(request)}\n`);
    const response: EngineAnswer = JSON.parse(await text(connection));
    if ('error' in response) throw new EngineError(response.error);
    return response.result as Result;
  };
  return {
    ...(await send<Pick<Engine, 'client' | 'version'>>({ call: 'describe' })),
    find: (name) => send({ call: 'find', name }),
    pull: (name) => send({ call: 'pull', name }),
    save: (image, file) => send({ call: 'save', image, file }),
    build: (name, flags, input) => send({ call: 'build', name, flags, input }),
  };
}
