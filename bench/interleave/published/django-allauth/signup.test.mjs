import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { mailServer } from './mail.mjs';

const env = { DJANGO_SETTINGS_MODULE: 'settings' };

test('sign up', async ({ host }) => {
  const inbox = [];
  await host('mail').run(() => mailServer(inbox));
  await host('web').run('/usr/bin/python3', '-m', 'django', 'migrate', { env });
  await host('web').start(
    'gunicorn',
    '--threads=4',
    '--bind=0.0.0.0:8000',
    'django.core.wsgi:get_wsgi_application()',
    { env },
  );

  const cookies = new Map();
  let csrfmiddlewaretoken;
  const send = async (status, path, form) => {
    const post = form && { method: 'POST', body: new URLSearchParams({ ...form, csrfmiddlewaretoken }) };
    const headers = { cookie: [...cookies.values()].join('; ') };
    const response = await fetch(`http://web:8000${path}`, { ...post, headers, redirect: 'manual' });
    for (const line of response.headers.getSetCookie()) cookies.set(line.split('=')[0], line.split(';')[0]);
    const page = await response.text();
    csrfmiddlewaretoken = /csrfmiddlewaretoken" value="(\w+)/.exec(page)?.[1] ?? csrfmiddlewaretoken;
    assert.equal(response.status, status, page);
    return page;
  };
  const [email, password] = ['ann@example.test', 'long-enough-1'];
  await send(200, '/accounts/signup/');
  await send(302, '/accounts/signup/', { email, password1: password, password2: password });
  const link = /\/accounts\/confirm-email\/\S+/.exec(inbox[0])[0];
  await send(200, link);
  await send(302, link, {});
  await send(302, '/accounts/login/', { login: email, password });
  assert.match(await send(200, '/accounts/email/'), /Verified/);
});
