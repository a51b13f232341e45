// The server exits at its fourth request, and at once after each restart. Its log has a stack trace, followed by a less specific error.
// Fingerprints ignore the error of an exit event, but the `process/not-ready` event after the faults quotes it.
import { systemOf } from './servers.mjs';

const SERVER = `
  const fs = require('node:fs');
  const exit = () => {
    console.error('java.io.IOException: bad checksum\\n\\tat Log.read(Log.java:7)\\nERROR shutting down');
    process.exit(1);
  };
  if (fs.existsSync(process.env.MARKER)) exit();
  fs.writeFileSync(process.env.MARKER, '');
  let requests = 0;
  require('node:http')
    .createServer((_, response) => (++requests < 4 ? response.end('null') : exit()))
    .listen(8080, '0.0.0.0');`;

export const system = systemOf('crashing-server', {
  processes: ({ data }) => [
    { name: 'server', command: ['node', '-e', SERVER], env: { MARKER: `${data}/started` } },
  ],
});
