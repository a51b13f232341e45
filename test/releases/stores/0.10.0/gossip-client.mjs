import { connect } from 'node:net';

export const PORT = 7000;

/** Sends one request on a new connection. */
export async function call({ address }, request) {
  const socket = connect(PORT, address);
  socket.setTimeout(200, () => socket.destroy(new Error('timeout')));
  socket.write(`${JSON.stringify(request)}\n`);
  let response = '';
  for await (const chunk of socket) response += chunk;
  return JSON.parse(response);
}
