import RedisStore from 'connect-redis';
import express from 'express';
import session from 'express-session';
import Redis from 'ioredis';

const store = new RedisStore({ client: new Redis({ host: 'cache' }) });
const app = express().use(
  express.json(),
  session({ store, secret: 'test', resave: false, saveUninitialized: false }),
);
const signedIn = (req, res, next) => (req.session.user ? next() : res.sendStatus(401));

app.post('/login', (req, res) => res.json({ user: (req.session.user = req.body.user) }));
app.put('/theme', signedIn, (req, res) => res.json({ theme: (req.session.theme = req.body.theme) }));
app.put('/language', signedIn, (req, res) =>
  res.json({ language: (req.session.language = req.body.language) }),
);
app.post('/logout', (req, res, next) =>
  req.session.destroy((error) => (error ? next(error) : res.sendStatus(204))),
);
app.get('/me', signedIn, ({ session: { user, theme, language } }, res) =>
  res.json({ user, theme, language }),
);
app.listen(3000);
