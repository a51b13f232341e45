import { WebSocket } from 'ws';

// biome-ignore lint/suspicious/noExplicitAny: each method of the protocol has others
type Parameters = any;

/** A debugger as small as can be: sends requests of the Chrome DevTools Protocol, and waits for events. */
export class Debugger {
  private readonly socket: WebSocket;
  private readonly answers = new Map<number, (answer: Parameters) => void>();
  private readonly awaited = new Map<string, (parameters: Parameters) => void>();
  private readonly scripts = new Map<string, string>();
  /** Events that nobody has awaited yet. */
  private readonly events: { readonly method: string; readonly params: Parameters }[] = [];

  private constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('message', (text) => {
      const { id, error, result, method, params } = JSON.parse(text.toString());
      if (method === 'Debugger.scriptParsed') this.scripts.set(params.scriptId, params.url);
      const awaited = this.awaited.get(method);
      if (id !== undefined) this.answers.get(id)!(error ?? result);
      else if (awaited === undefined) this.events.push({ method, params });
      else {
        this.awaited.delete(method);
        awaited(params);
      }
    });
  }

  /** Attaches to the program that listens at an address, as `host:port`. */
  static async attach(address: string): Promise<Debugger> {
    const [target] = (await (await fetch(`http://${address}/json/list`)).json()) as [Parameters];
    const socket = new WebSocket(target.webSocketDebuggerUrl);
    await new Promise<void>((resolve, reject) => {
      socket.on('open', resolve);
      socket.on('error', () => reject(new Error(`no debugger at ${address}`)));
    });
    return new Debugger(socket);
  }

  ask(method: string, params: object = {}): Promise<Parameters> {
    const id = this.answers.size + 1;
    this.socket.send(JSON.stringify({ id, method, params }));
    return new Promise((resolve) => this.answers.set(id, resolve));
  }

  /** The next event of a kind, or the first that has come and was not awaited. */
  next(method: string): Promise<Parameters> {
    const i = this.events.findIndex((event) => event.method === method);
    if (i >= 0) return Promise.resolve(this.events.splice(i, 1)[0]!.params);
    return new Promise((resolve) => this.awaited.set(method, resolve));
  }

  /** Files of the functions on the stack of a paused program, innermost first. */
  filesOf({ callFrames }: Parameters): readonly (string | undefined)[] {
    return callFrames.map(({ location }: Parameters) => this.scripts.get(location.scriptId));
  }

  /** The value of an expression in the function in which the program has paused. */
  async evaluate({ callFrames: [{ callFrameId }] }: Parameters, expression: string): Promise<unknown> {
    const { result } = await this.ask('Debugger.evaluateOnCallFrame', { callFrameId, expression });
    return result.value;
  }

  leave(): void {
    this.socket.close();
  }
}
