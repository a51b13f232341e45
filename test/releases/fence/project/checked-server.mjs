// The results of integrity checks are not part of a history. This check crashes the server, and the crash is.
// Each response is delayed in proportion to the virtual time that logging took.
import { systemOf } from './servers.mjs';

const SERVER = `
  require('node:http').createServer((request, response) => {
    if (request.url === '/check') process.exit(1);
    const began = process.hrtime.bigint();
    console.log('request');
    setTimeout(() => response.end('null'), Number(process.hrtime.bigint() - began) / 100);
  }).listen(8080, '0.0.0.0');`;

export const system = systemOf('checked-server', {
  processes: () => [{ name: 'server', command: ['node', '-e', SERVER] }],
  integrity: {
    scan: {
      about: 'asks the server to check its data',
      check: async ([{ address }]) => (await fetch(`http://${address}:8080/check`)).json(),
    },
  },
});
