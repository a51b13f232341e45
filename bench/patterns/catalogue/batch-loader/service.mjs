// Stock lookups within 10 ms share one call to the warehouse. The buggy loader keeps a batch open until its response arrives,
// so a lookup that joins late is reported as sold out. The correct one closes the batch before it sends the call.
// set: second
// variants: buggy=race correct
import { randomUUID } from 'node:crypto';
import { buggy, post, reply, serve, sleep } from '../_kit/http.mjs';

let batch;
async function dispatch(skus) {
  await sleep(10);
  if (!buggy) batch = undefined;
  try {
    return await post('http://warehouse/stock/query', { skus: [...skus] }, { 'x-correlation-id': randomUUID() });
  } finally {
    if (buggy) batch = undefined;
  }
}
async function stockOf(sku) {
  if (!batch) {
    const skus = new Set();
    batch = { skus, response: dispatch(skus) };
  }
  batch.skus.add(sku);
  const { levels } = await batch.response;
  return levels.find((level) => level.sku === sku)?.units ?? 0;
}
serve({
  'GET /products/:sku/availability': async ({ sku }) => {
    const units = await stockOf(sku);
    return reply(200, { sku, units, inStock: units > 0, checkedAt: new Date().toISOString() }, { 'cache-control': 'max-age=5' });
  },
});
