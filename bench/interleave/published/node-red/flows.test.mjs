import assert from 'node:assert/strict';
import { test } from 'momus/test';

const send = async (status, method, path, body) => {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`http://red:1880${path}`, { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  assert.equal(response.status, status, text);
  return text && JSON.parse(text);
};
const flow = (label, id) => ({
  label,
  nodes: [{ id, type: 'comment', name: label, x: 10, y: 10, wires: [] }],
});

test('flows', async ({ host, sleep }) => {
  await host('red').start('node_modules/node-red/red.js', '--userDir', 'data', 'flows.json');
  await sleep('1 s');
  const heating = await send(200, 'POST', '/flow', flow('Heating', 'n1'));
  const lights = await send(200, 'POST', '/flow', flow('Lights', 'n2'));
  await send(200, 'PUT', `/flow/${heating.id}`, flow('Boiler', 'n1'));
  await send(204, 'DELETE', `/flow/${lights.id}`);
  assert.equal((await send(200, 'GET', `/flow/${heating.id}`)).label, 'Boiler');
  assert.equal((await send(200, 'GET', '/flows')).length, 2);
});
