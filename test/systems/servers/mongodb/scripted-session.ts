import type { Document } from '../../../../src/systems/servers/mongodb/bson.ts';
import type { Connection } from '../../../../src/systems/servers/mongodb/connection.ts';
import { Session, type SessionOptions } from '../../../../src/systems/servers/mongodb/session.ts';

/** A reply, or a network error that breaks the connection. */
export type Step = Document | Error;

/** A session whose server follows a script, and refuses connections once the script is over. */
export function scriptedSession(...steps: Step[]): {
  session: Session;
  sent: Document[];
  options: SessionOptions;
} {
  const sent: Document[] = [];
  const connect = async (): Promise<Connection> => {
    if (steps.length === 0) throw new Error('ECONNREFUSED');
    let isOpen = true;
    return {
      get isOpen() {
        return isOpen;
      },
      async request(_database, command) {
        if (!isOpen) throw new Error('the connection was closed');
        sent.push(command);
        const step = steps.shift() ?? new Error('ECONNRESET');
        if (!(step instanceof Error)) return step;
        isOpen = false;
        throw step;
      },
      close() {
        isOpen = false;
      },
    };
  };
  const options = { connect, timeout: 1_000, retryDelay: 0 };
  return { session: new Session(options), sent, options };
}
