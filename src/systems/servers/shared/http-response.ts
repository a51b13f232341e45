/** An HTTP response that has arrived in full. */
export interface HttpResponse {
  readonly status: number;
  /** Headers by lower-case name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

const CRLF = '\r\n';

/** Parses one HTTP/1.1 response (RFC 9112) from the bytes of a connection. */
export class ResponseParser {
  /** Unparsed input, one character per byte. */
  private input = '';
  private status = 0;
  private readonly headers: Record<string, string> = {};
  /** The chunks of the body so far. */
  private body = '';

  /** Returns the response once it is complete. Throws if the input is not HTTP. */
  push(bytes: Buffer): HttpResponse | null {
    this.input += bytes.toString('latin1');
    if (this.status === 0 && !this.parseHead()) return null;
    if (this.isChunked) return this.parseChunks() ? this.response(this.body) : null;
    const length = this.status === 204 || this.status === 304 ? '0' : this.headers['content-length'];
    return this.input.length >= Number(length) ? this.response(this.input.slice(0, Number(length))) : null;
  }

  /**
   * Called when the server closes the connection. Returns the response if its body is delimited by the close, and
   * otherwise null.
   */
  end(): HttpResponse | null {
    const isUnframed = this.status !== 0 && !this.isChunked && this.headers['content-length'] === undefined;
    return isUnframed ? this.response(this.input) : null;
  }

  private get isChunked(): boolean {
    return this.headers['transfer-encoding'] === 'chunked';
  }

  private parseHead(): boolean {
    const end = this.input.indexOf(CRLF + CRLF);
    if (end < 0) return false;
    const lines = this.input.slice(0, end).split(CRLF);
    if (!/^HTTP\/1\.[01] [2-5]\d\d/.test(lines[0]!))
      throw new Error(`unexpected HTTP status line: ${lines[0]!.slice(0, 80)}`);
    this.status = Number(lines[0]!.slice(9, 12));
    for (const line of lines.slice(1)) {
      const colon = line.indexOf(':');
      this.headers[line.slice(0, colon).toLowerCase()] = line.slice(colon + 1).trim();
    }
    this.input = this.input.slice(end + 4);
    return true;
  }

  /** Consumes complete chunks. Returns true after the last chunk and its trailers. */
  private parseChunks(): boolean {
    for (let end = this.input.indexOf(CRLF); end >= 0; end = this.input.indexOf(CRLF)) {
      const size = Number.parseInt(this.input.slice(0, end), 16);
      if (!(size >= 0)) throw new Error('invalid chunk size in an HTTP response');
      if (size === 0) return this.input.includes(CRLF + CRLF, end);
      const next = end + 2 + size + 2;
      if (this.input.length < next) break;
      this.body += this.input.slice(end + 2, next - 2);
      this.input = this.input.slice(next);
    }
    return false;
  }

  private response(body: string): HttpResponse {
    const text = /[\x80-\xff]/.test(body) ? Buffer.from(body, 'latin1').toString() : body;
    return { status: this.status, headers: this.headers, text };
  }
}
