import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { mongooseAdapter } from '@payloadcms/db-mongodb';
import { buildConfig, getPayload, handleEndpoints } from 'payload';

const config = buildConfig({
  secret: 'test',
  telemetry: false,
  typescript: { autoGenerate: false },
  admin: { disable: true },
  db: mongooseAdapter({ url: 'mongodb://db/site' }),
  collections: [{ slug: 'users', auth: true, fields: [{ name: 'name', type: 'text' }] }],
});
const payload = await getPayload({ config });
if ((await payload.count({ collection: 'users' })).totalDocs === 0)
  await payload.create({ collection: 'users', data: { email: 'ann@example.test', password: 'secret' } });
createServer(async (incoming, outgoing) => {
  const { method, headers, url } = incoming;
  const request = new Request(`http://cms:3000${url}`, {
    method,
    headers,
    body: (await text(incoming)) || undefined,
  });
  const response = await handleEndpoints({ config, request });
  outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(await response.text());
}).listen(3000);
