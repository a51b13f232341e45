// An account may render one preview at a time, and a second request gets 429 with Retry-After. The buggy service frees the
// slot only after a success, so one failed call to the renderer blocks the account for good. The correct one always frees it.
// set: second
// variants: buggy=half-done correct
import { buggy, post, reply, serve } from '../_kit/http.mjs';

const rendering = new Set();
serve({
  'POST /previews': async ({ markdown }, { 'x-account': account }) => {
    if (rendering.has(account)) return reply(429, { error: 'a preview is already being rendered' }, { 'retry-after': '1' });
    rendering.add(account);
    try {
      const began = Date.now();
      const { html } = await post('http://renderer/render', { markdown });
      if (buggy) rendering.delete(account);
      return { html, tookMs: Date.now() - began };
    } finally {
      if (!buggy) rendering.delete(account);
    }
  },
});
