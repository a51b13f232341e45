import type { Decoder, DecoderListener, Protocol } from './protocol.ts';

/** A connection whose protocol is still unknown after this many bytes is opaque. */
const MAX_HEAD = 4_096;

/** The first byte of a TLS handshake. */
const TLS_HANDSHAKE = 0x16;

/** Decodes a connection with the protocol that recognizes its first bytes. */
export class RecognizingDecoder implements Decoder {
  protocol: Protocol | undefined;
  private readonly protocols: readonly Protocol[];
  private readonly listener: DecoderListener;
  private decoder: Decoder | undefined;
  private opener: Protocol['opener'] | undefined;
  private head = Buffer.alloc(0);

  constructor(protocols: readonly Protocol[], listener: DecoderListener) {
    this.protocols = protocols;
    this.listener = listener;
  }

  fromClient(bytes: Uint8Array): void {
    if (this.decoder === undefined) this.recognize('client', bytes);
    else this.decoder.fromClient(bytes);
  }

  fromServer(bytes: Uint8Array): void {
    if (this.decoder === undefined) this.recognize('server', bytes);
    else this.decoder.fromServer(bytes);
  }

  private recognize(side: Protocol['opener'], bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const isOpener = (this.opener ??= side) === side;
    const head = (this.head = Buffer.concat([this.head, bytes]));
    const candidates = isOpener ? this.protocols.filter(({ opener }) => opener === side) : [];
    const answers = candidates.map((protocol) => protocol.recognizes(head));
    this.protocol = candidates[answers.indexOf(true)];
    if (this.protocol === undefined && answers.includes(undefined) && head.length < MAX_HEAD) return;
    this.head = Buffer.alloc(0);
    this.decoder = this.protocol?.decoder(this.listener) ?? { fromClient() {}, fromServer() {} };
    if (this.protocol === undefined)
      this.listener.onOpaque(
        head[0] === TLS_HANDSHAKE && head[1] === 3 ? 'it uses TLS' : 'its protocol is unknown',
      );
    else if (side === 'client') this.decoder.fromClient(head);
    else this.decoder.fromServer(head);
  }
}
