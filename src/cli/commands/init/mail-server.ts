// Many services fail a request if they cannot send its mail, so the test of a suite includes a mail server that discards everything.
import type { Variables } from './project-files.ts';

const MAIL_HOST = 'mail';

/** The ports to serve if no variable has the port. */
const USUAL_PORTS = [25, 587, 1025];

/** A mail server for a project whose variables name one. */
export interface MailServer {
  readonly host: string;
  /** The variables that direct the project to it, without TLS. */
  readonly variables: Variables;
  /** The source of the Node.js program. */
  readonly source: string;
}

/** Returns undefined if no variable has the host name of a mail server. */
export function mailServerFor(variables: Variables): MailServer | undefined {
  const names = Object.keys(variables).filter((name) => /SMTP|MAIL/.test(name));
  const hostName = names.find(
    (name) => /(SMTP|MAIL|MAILER)_(HOST(NAME)?|SERVER)$/.test(name) && variables[name] !== '',
  );
  if (hostName === undefined) return undefined;
  const portName = hostName.replace(/[A-Z]+$/, 'PORT');
  // Clients take port 465 for implicit TLS.
  const given = Number(variables[portName]);
  const ports = portName in variables ? [given > 1 && given !== 465 ? given : 1025] : USUAL_PORTS;
  const tls = names.filter((name) => /(SECURE|SSL|TLS)$/.test(name) && !/IGNORE|DISABLE|NO_/.test(name));
  return {
    host: MAIL_HOST,
    variables: {
      [hostName]: MAIL_HOST,
      ...(portName in variables && { [portName]: String(ports[0]) }),
      ...Object.fromEntries(tls.map((name) => [name, 'false'])),
    },
    source: String.raw`
  const replies = { EHLO: '250-mail\r\n250 AUTH PLAIN', AUTH: '235 ok', DATA: '354 go on', QUIT: '221 bye' };
  const serve = (socket) => {
    let isData = false;
    socket.write('220 mail\r\n');
    require('node:readline').createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => {}).on('line', (line) => {
      if (isData && line !== '.') return;
      const command = line.slice(0, 4).toUpperCase();
      isData = command === 'DATA';
      socket.write((replies[command] ?? '250 ok') + '\r\n');
    });
  };
  for (const port of [${ports.join(', ')}]) require('node:net').createServer(serve).listen(port);
`,
  };
}
