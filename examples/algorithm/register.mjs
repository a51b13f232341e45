// Tests an algorithm. Replace Register with your own class, which handles the events of one node.
import { requestClient } from 'momus';

const PRIMARY = 'n1';

/** Writes go to the primary, which tells everybody; reads are answered at once. */
class Register {
  values = new Map();

  constructor(context) {
    this.context = context;
  }

  onRequest(request, { f, key, value }) {
    if (f === 'read') this.context.reply(request, { type: 'ok', value: this.values.get(key) ?? null });
    else if (this.context.id === PRIMARY) this.write(request, key, value);
    else this.context.send(PRIMARY, { type: 'write', request, key, value });
  }

  onMessage(_from, { type, request, key, value }) {
    if (type === 'write') this.write(request, key, value);
    else this.values.set(key, value);
  }

  write(request, key, value) {
    this.values.set(key, value);
    for (const peer of this.context.peers) this.context.send(peer, { type: 'copy', key, value });
    this.context.reply(request, { type: 'ok' });
  }
}

export const system = {
  name: 'register',
  about: 'registers that a primary writes and everybody reads',
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({ program: (context) => new Register(context), client: requestClient }),
};
