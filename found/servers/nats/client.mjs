import { connect } from 'node:net';

/** Sends one JetStream request to the host `nats` on a new connection, and returns the JSON response. `header` is one line. */
export function request(subject, body = '', header) {
  const payload = typeof body === 'string' ? body : JSON.stringify(body);
  return new Promise((resolve, reject) => {
    let received = '';
    const socket = connect(4222, 'nats').setEncoding('latin1');
    const head = header && `NATS/1.0\r\n${header}\r\n\r\n`;
    socket.write(`CONNECT ${JSON.stringify({ verbose: false, headers: head && true })}\r\nSUB reply 1\r\n`);
    socket.write(
      head
        ? `HPUB ${subject} reply ${head.length} ${head.length + payload.length}\r\n${head}${payload}\r\n`
        : `PUB ${subject} reply ${payload.length}\r\n${payload}\r\n`,
    );
    socket.on('data', (chunk) => {
      received += chunk;
      const message = /\r\nMSG .*\r\n(.*)\r\n/.exec(received);
      if (message === null) return;
      const response = JSON.parse(message[1]);
      if (response.error) reject(new Error(response.error.description));
      else resolve(response);
      socket.destroy();
    });
    socket.setTimeout(1000, () => socket.destroy());
    socket.on('error', reject).on('close', () => reject(new Error('no response')));
  });
}
