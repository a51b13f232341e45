import { isCredentialHeader, redactHeader } from '../../../core/secrets/credential-headers.ts';
import { inShellQuotes, printable } from '../../../core/text/in-quotes.ts';
import type { RawRequest } from '../../../core/world/interleaving.ts';

/** Headers that curl sets itself, or that only describe the test's client. */
const IMPLIED =
  /^(host|content-length|transfer-encoding|connection|expect|user-agent|accept-encoding|sec-fetch-mode): |^accept: \*\/\*$|^accept-language: \*$/i;

/** A field of a JSON body, a form or a query that holds a secret. */
const SECRET_NAME = String.raw`[\w-]*(?:password|passwd|secret|token|api[_-]?key)`;
const SECRET_IN_JSON = new RegExp(String.raw`("${SECRET_NAME}"\s*:\s*")(?:[^"\\]|\\.)*`, 'gi');
const SECRET_IN_FORM = new RegExp(String.raw`((?:^|[?&])${SECRET_NAME}=)[^&\s]*`, 'gi');

const REDACTED = '<redacted>';

/** A larger body is left to a file, since nobody would paste it. */
const MAX_BODY = 20_000;

/** Formats a request as a command for a POSIX shell, without its credentials. */
export function curlOf({ line, headers, body, address, port }: RawRequest): string {
  const [method = 'GET', target = '/'] = line.split(' ');
  const host = headers.find(([name]) => name.toLowerCase() === 'host')?.[1] ?? `${address}:${port}`;
  const url = (target.startsWith('/') ? `http://${host}${target}` : target).replace(
    SECRET_IN_FORM,
    `$1${REDACTED}`,
  );
  const fields = headers
    .map(([name, value]) => {
      const shown = isCredentialHeader(name) ? redactHeader(name, value, true, () => REDACTED) : value;
      // curl omits a header that has a colon and no value.
      return shown === '' ? `${name};` : `${name}: ${shown}`;
    })
    .filter((field) => !IMPLIED.test(field));
  const verb = method === 'HEAD' ? '--head ' : method === 'GET' && body === '' ? '' : `-X ${word(method)} `;
  return [
    `curl ${/[[\]{}]/.test(url) ? '--globoff ' : ''}${verb}${url.startsWith('http') ? '' : '--url '}${word(url)}`,
    ...fields.map((field) => `-H ${word(field)}`),
    ...(body === '' ? [] : [dataOf(body)]),
  ].join(' \\\n  ');
}

function dataOf(latin1: string): string {
  const text = Buffer.from(latin1, 'latin1').toString();
  if (latin1.length > MAX_BODY || text.includes('\ufffd') || text.includes('\0'))
    return `--data-binary @body  # ${latin1.length} bytes, which are not shown`;
  const redacted = text.replace(SECRET_IN_JSON, `$1${REDACTED}`).replace(SECRET_IN_FORM, `$1${REDACTED}`);
  return `--data-raw ${word(redacted)}`;
}

/** Unlike `quoted`, it does not depend on the platform, since a page is read elsewhere. */
function word(text: string): string {
  if (/^[\w.:/-]+$/.test(text)) return text;
  return printable(text) === text ? inShellQuotes(text) : `$'${printable(text.replace(/[\\']/g, '\\$&'))}'`;
}
