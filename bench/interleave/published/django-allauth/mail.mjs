import { createServer } from 'node:net';
import { createInterface } from 'node:readline';

/** An SMTP server that appends each message to `inbox`. */
export const mailServer = (inbox) =>
  createServer((socket) => {
    let message = null;
    socket.on('error', () => {}).write('220 mail\r\n');
    createInterface({ input: socket, crlfDelay: Infinity })
      .on('error', () => {})
      .on('line', (line) => {
        if (message !== null && line !== '.') return void (message += `${line}\n`);
        if (message !== null) inbox.push(message);
        message = /^data$/i.test(line) ? '' : null;
        if (/^quit$/i.test(line)) socket.end('221 bye\r\n');
        else socket.write(message === null ? '250 ok\r\n' : '354 go on\r\n');
      });
  }).listen(25);
