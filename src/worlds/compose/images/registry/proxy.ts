import { covers, isLoopback } from './addresses.ts';

/** The proxy for a URL according to `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`; null for a direct connection. */
export function proxyFor(url: URL, env: NodeJS.ProcessEnv = process.env): URL | null {
  const isPlain = url.protocol === 'http:';
  const specific = isPlain ? env.HTTP_PROXY || env.http_proxy : env.HTTPS_PROXY || env.https_proxy;
  const proxy = specific || env.ALL_PROXY || env.all_proxy || '';
  if (proxy === '' || (isPlain && isLoopback(url.hostname))) return null;
  const direct = (env.NO_PROXY || env.no_proxy || '').split(/[\s,]+/).filter(Boolean);
  const isDirect = direct.some((entry) => {
    if (entry.includes('/')) return covers(entry, url.host);
    const [, name = '', port] = /^\*?\.?(.*?)(?::(\d+))?$/.exec(entry.toLowerCase()) ?? [];
    const isHost = name === '' || url.hostname === name || url.hostname.endsWith(`.${name}`);
    return isHost && (port === undefined || port === (url.port || (isPlain ? '80' : '443')));
  });
  return isDirect ? null : new URL(proxy.includes('://') ? proxy : `http://${proxy}`);
}
