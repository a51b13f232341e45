import { connect } from 'node:net';

/** A client that shows answers as they come, in Redis's own protocol (RESP2). */
export class Connection {
  #socket;
  #text = '';
  #hear = () => {};

  /** Connects as soon as somebody listens there. */
  static async to(port) {
    for (;;) {
      const socket = connect(port, '127.0.0.1');
      const isOpen = await new Promise((resolve) => {
        socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
      });
      if (isOpen) return new Connection(socket);
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  constructor(socket) {
    this.#socket = socket.setEncoding('latin1').on('data', (text) => {
      this.#text += text;
      this.#hear();
    });
  }

  async ask(words) {
    this.#text = '';
    const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    this.#socket.write(`*${words.length}\r\n${parts.join('')}`);
    while (endOf(this.#text, 0) === undefined)
      await new Promise((resolve) => {
        this.#hear = resolve;
      });
    return this.#text;
  }

  close() {
    this.#socket.destroy();
  }
}

/** Where the answer that begins at `at` ends; undefined: not all of it is there. */
function endOf(text, at) {
  const line = text.indexOf('\r\n', at);
  if (line < 0) return undefined;
  const size = Number(text.slice(at + 1, line));
  let end = line + 2;
  if (text[at] === '$' && size >= 0) end += size + 2;
  for (let i = 0; text[at] === '*' && i < size && end !== undefined; i++) end = endOf(text, end);
  return end === undefined || end > text.length ? undefined : end;
}
