// Requests share one OAuth token for a carrier's API, and one pending request for that token. The buggy service also
// caches a rejected promise, so every quote fails after one failed call.
// set: independent
// variants: buggy=half-done correct
import { buggy, post, reply, serve } from '../_kit/http.mjs';

let cached;
function accessToken() {
  if (cached && cached.expiresAt > Date.now()) return cached.token;
  const entry = { expiresAt: Infinity };
  entry.token = post('http://oauth/token', { grant_type: 'client_credentials' }).then(({ access_token, expires_in }) => {
    entry.expiresAt = Date.now() + (expires_in - 60) * 1000;
    return access_token;
  });
  if (!buggy) entry.token.catch(() => (entry.expiresAt = 0));
  cached = entry;
  return entry.token;
}
serve({
  'GET /quote': async ({ grams }) => {
    const began = performance.now();
    const { cents } = await post('http://carrier/rates', { grams: Number(grams) }, { authorization: `Bearer ${await accessToken()}` });
    return reply(200, { cents, quotedAt: new Date().toISOString() }, { 'server-timing': `carrier;dur=${(performance.now() - began).toFixed(1)}` });
  },
});
