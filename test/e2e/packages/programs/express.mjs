import express from 'express';

// Keeps a number in memory; a request that is sent again counts once.
const seen = new Set();
let total = 0;
express()
  .use(express.json())
  .post('/add', ({ body }, response) => {
    if (!seen.has(body.id)) total += body.amount;
    seen.add(body.id);
    response.json({ total });
  })
  .get('/total', (_, response) => void response.json({ total }))
  .listen(3000);
