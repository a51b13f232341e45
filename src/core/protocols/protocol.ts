import type { Call, CallResult, Delivery } from './call.ts';
import type { Contents, Login, Server } from './contents.ts';

/** Receives what a decoder finds, while the decoder consumes the last byte of it. */
export interface DecoderListener {
  onCall(call: Call): void;
  /** `call` is the object that `onCall` has received. */
  onResult(call: Call, result: CallResult): void;
  /** Called before the first call to each database, or earlier. */
  onLogin(login: Login): void;
  onDelivery(delivery: Delivery): void;
  /** The client has sent code whose effects neither the deliveries nor the contents show. `effect` is a noun phrase. */
  onHiddenEffect?(effect: string): void;
  /** The rest of the connection cannot be decoded. `reason` is a clause, as in `it uses TLS`. Nothing else is reported afterwards. */
  onOpaque(reason: string): void;
}

/** Decodes one connection. Its reports do not depend on how the bytes are split. It never throws, and never keeps a reference to `bytes`. */
export interface Decoder {
  fromClient(bytes: Uint8Array): void;
  fromServer(bytes: Uint8Array): void;
}

/** Everything that Momus knows about one network protocol. */
export interface Protocol {
  /** As in `PostgreSQL`. */
  readonly name: string;
  /** The side that sends the first bytes of a connection. */
  readonly opener: 'client' | 'server';
  /** Set if clients usually send the calls of concurrent requests on one connection. */
  readonly isMultiplexed?: true;
  /** Whether a connection that begins with these bytes of the opener uses this protocol. Undefined if more bytes are needed. */
  recognizes(head: Buffer): boolean | undefined;
  /** Loads the libraries that `decoder` and `contents` need. */
  load?(): Promise<void>;
  /** The decoder receives the connection from its first byte. */
  decoder(listener: DecoderListener): Decoder;
  /** Absent if the protocol is not that of a database. */
  contents?(server: Server, login: Login): Contents;
}
