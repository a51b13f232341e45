FROM node:20
WORKDIR /app
COPY . .
USER nobody
CMD ["node", "server.mjs"]
