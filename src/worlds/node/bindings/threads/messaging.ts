import { type Binding, internals, type Untyped } from '../../realm/internals.ts';
import { type Message, PortEnd, type PortHolder } from '../../threads/port-end.ts';
import type { Handle, Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { MessageCopies } from './message-copies.ts';

/** Delivery delay of a message or of a channel's closing, in ns. */
const DELAY_NS = 1_000;

/** The port factory of each thread that has loaded the binding. */
const portFactories = new WeakMap<Owner, (end: PortEnd) => Untyped>();

/** Creates a thread's `MessagePort` for one end of a channel. */
export function portFor(owner: Owner, end: PortEnd): Untyped {
  if (!portFactories.has(owner)) owner.realm.internalBinding!('messaging');
  return portFactories.get(owner)!(end);
}

/**
 * `internalBinding('messaging')`: message ports between the threads of a process. Each realm gets its own `MessagePort`
 * class, because Node's library modifies that class.
 */
export function messaging(owner: Owner, real: Binding): Binding {
  const { realm, kernel } = owner;
  const { oninit, handle_onclose: onclose, no_message_symbol: noMessage } = internals().binding('symbols');

  class MessagePort implements Handle, PortHolder {
    private readonly end: PortEnd;
    private isRefed = true;
    private isStarted = false;

    constructor(end?: PortEnd) {
      if (!(end instanceof PortEnd)) {
        const error = new realm.global.TypeError('Illegal constructor');
        throw Object.assign(error, { code: 'ERR_CONSTRUCT_CALL_INVALID' });
      }
      this.end = end;
      end.holder = this;
      owner.async.captured(this);
      // Hide the fields, since the real class has none in JavaScript.
      for (const name of Object.keys(this)) Object.defineProperty(this, name, { enumerable: false });
      owner.handles.add(this);
      (this as Untyped)[oninit]?.();
      if (end.isPeerClosed) this.onOtherClosed();
    }

    static endOf(port: object): PortEnd | undefined {
      return port instanceof MessagePort ? port.end : undefined;
    }

    /** Whether the port is open and has not been transferred. */
    private get isOpen(): boolean {
      return !this.end.isClosed && this.end.holder === this;
    }

    get keepsAlive(): boolean {
      return this.isRefed && this.isOpen;
    }

    start(): void {
      if (this.isStarted) return;
      this.isStarted = true;
      for (const _ of this.end.queue) this.onPosted();
    }

    stop(): void {
      this.isStarted = false;
    }

    onPosted(): void {
      if (this.isStarted) this.later(() => this.isStarted && this.receive());
    }

    /** Delivers the next message. */
    private receive(): void {
      const message = this.take();
      if (message === undefined) return;
      const ports: object[] = [];
      let data: unknown;
      let event = 'message';
      try {
        data = copies.read(message, ports, this.end.isBroadcast);
      } catch (error) {
        data = error;
        event = 'messageerror';
      }
      realm.perContext.emitMessage.call(this, data, realm.global.Array.from(ports), event);
    }

    take(): Message | undefined {
      const message = this.isOpen ? this.end.queue.shift() : undefined;
      if (message !== undefined && this.end.isPeerClosed) this.onOtherClosed();
      return message;
    }

    /** Closes the port once the program has received all messages. */
    onOtherClosed(): void {
      this.later(() => {
        if (this.end.queue.length === 0) this.close();
      });
    }

    private later(act: () => void): void {
      kernel.at(kernel.now + DELAY_NS, () => owner.async.as(this, act));
    }

    postMessage(message: unknown, options?: Untyped): boolean {
      const transferList = options?.transfer ?? options ?? [];
      const isList = typeof transferList === 'object' && Symbol.iterator in transferList;
      const transfer: unknown[] = isList ? [...transferList] : [];
      if (transfer.includes(this))
        throw new realm.perContext.DOMException('Transfer list contains source port', 'DataCloneError');
      this.end.post(copies.write(message, transfer));
      return true;
    }

    close(): void {
      if (!this.isOpen) return;
      owner.handles.delete(this);
      this.end.close();
      owner.later(DELAY_NS, () => owner.async.as(this, () => (this as Untyped)[onclose]?.()));
    }

    /** Detaches the port after it was transferred. */
    leave(): void {
      owner.handles.delete(this);
      this.end.holder = null;
    }

    abandon(): void {
      if (this.isOpen) this.end.close();
    }

    /** Delivers all queued messages. */
    drain(): void {
      while (this.isOpen && this.end.queue.length > 0) this.receive();
    }

    ref(): void {
      this.isRefed = true;
    }

    unref(): void {
      this.isRefed = false;
    }

    hasRef(): boolean | undefined {
      return this.isOpen ? this.isRefed : undefined;
    }
  }

  const copies = new MessageCopies(owner, real, {
    endOf: MessagePort.endOf,
    sent: (port) => (port as MessagePort).leave(),
    make: (end) => new MessagePort(end),
  });
  portFactories.set(owner, (end) => new MessagePort(end));

  class MessageChannel {
    readonly port1: MessagePort;
    readonly port2: MessagePort;

    constructor() {
      const [first, second] = PortEnd.pair();
      this.port1 = new MessagePort(first);
      this.port2 = new MessagePort(second);
    }
  }

  const setCreator = (create: (maker: string) => Untyped) => copies.setCreator(create);
  return withOverrides(real, {
    structuredClone: (value: unknown, options?: Untyped) =>
      copies.read(copies.write(value, [...(options?.transfer ?? [])]), []),
    // The function's name depends on the Node version.
    setDeserializerCreateFunction: setCreator,
    setDeserializerCreateObjectFunction: setCreator,
    DOMException: realm.perContext?.DOMException ?? real.DOMException,
    // Node implements this natively, which would crash in a simulated realm.
    exposeLazyDOMExceptionProperty(global: object) {
      const value = realm.perContext.DOMException;
      Object.defineProperty(global, 'DOMException', { value, writable: true, configurable: true });
    },
    MessagePort,
    MessageChannel,
    broadcastChannel(name: string) {
      const { channels } = owner.group;
      const group = channels.get(name) ?? new Set();
      channels.set(name, group);
      return new MessagePort(PortEnd.joining(group));
    },
    stopMessagePort: (port: MessagePort) => port.stop(),
    checkMessagePort: (port: unknown) => port instanceof MessagePort,
    drainMessagePort: (port: MessagePort | null) => port?.drain(),
    receiveMessageOnPort(port: Untyped) {
      const message = (port as MessagePort).take();
      return message === undefined
        ? noMessage
        : copies.read(message, [], MessagePort.endOf(port)?.isBroadcast);
    },
  });
}
