# A replica of the key-value store, listening on 0.0.0.0:8090: docker build -t kvs .
# The base needs npm and a Node that runs TypeScript.
ARG BASE=node:26-slim
FROM ${BASE}

WORKDIR /app
COPY package.json package-lock.json .npmrc ./
RUN npm ci --omit=dev --ignore-scripts && npm cache clean --force

COPY src src
COPY systems systems

# By number: not every base has a user to name. Data outlives the container.
RUN mkdir /data /app/compiled && chown 1000:1000 /data /app/compiled
USER 1000:1000
VOLUME /data

ENV PATH=/app/node_modules/.bin:$PATH \
    NODE_ENV=production \
    HOST=0.0.0.0 \
    DATA_DIR=/data \
    HOLDFAST_REGISTRY=none \
    NODE_COMPILE_CACHE=/app/compiled
# One start fills the compile cache, so that no container has to compile the TypeScript again.
RUN DATA_DIR=:memory: HOST=127.0.0.1 timeout --preserve-status 10 node systems/kvs/replica/main.ts
EXPOSE 8090
HEALTHCHECK --interval=5s --timeout=2s --start-period=10s --retries=3 \
  CMD ["node", "systems/kvs/health.ts"]
CMD ["node", "systems/kvs/replica/main.ts"]
