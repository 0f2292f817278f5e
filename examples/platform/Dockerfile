# One file for all programs: docker build --build-arg APP=backend --tag ghcr.io/acme/backend:1.0.0 .
# The packages are JavaScript, so they are the same for all processors.
FROM --platform=$BUILDPLATFORM docker.io/library/node:26.15.1-alpine AS dependencies
WORKDIR /srv
COPY package*.json ./
RUN npm install --omit=dev --ignore-scripts

FROM docker.io/library/node:26.15.1-alpine
ARG APP
ENV NODE_ENV=production
WORKDIR /srv
COPY --from=dependencies /srv ./
COPY lib lib
COPY ${APP} app
USER 1000
CMD ["node", "app/server.ts"]
