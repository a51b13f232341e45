import { CONNECTION_ERRORS, failedBy } from 'momus';
import { composeSystem } from 'momus/compose';

export const system = composeSystem(new URL('compose.yaml', import.meta.url), {
  serves: { register: ['read', 'write'] },
  guarantees: ['linearizable'],
  newClient({ process: client, services }) {
    const { address } = services[client % 2 === 0 ? 'api' : 'other-api'];
    return {
      async open() {},
      async invoke({ f, key, value }) {
        try {
          const how = f === 'write' ? { method: 'PUT', body: String(value) } : {};
          const response = await fetch(`http://${address}:8080/${key}`, how);
          const answer = await response.text();
          if (response.ok) return { type: 'ok', value: f === 'write' ? value : JSON.parse(answer) };
          return { type: f === 'read' ? 'fail' : 'info', error: answer };
        } catch (error) {
          return failedBy(error, CONNECTION_ERRORS, { reads: f === 'read' });
        }
      },
      async close() {},
    };
  },
});
