# docker build -f deploy/Dockerfile -t chasqui .

FROM node:26-trixie-slim AS build
RUN apt-get update && apt-get install -y --no-install-recommends libatomic1
WORKDIR /build
COPY . .
# The image contains the release archive for this processor, with its own Node.
RUN npm run release -- "linux-$(node -p process.arch).tar.gz" \
  && tar -xzf dist/release/*.tar.gz -C /opt

FROM debian:trixie-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends libatomic1 libstdc++6 \
  && rm -rf /var/lib/apt/lists/* \
  && groupadd --gid 10001 chasqui \
  && useradd --uid 10001 --gid 10001 --home-dir /var/lib/chasqui --no-create-home --shell /usr/sbin/nologin chasqui \
  && install -d -o chasqui -m 700 /var/lib/chasqui \
  && ln -s /opt/chasqui/chasqui /opt/chasqui/node_modules/.bin/node /usr/local/bin/
COPY --from=build /opt/chasqui /opt/chasqui
# A number, so that Kubernetes can check that the user is not root.
USER 10001:10001
# Listen on all addresses: the container's network decides who can connect. For TLS, supply your own certificate.
ENV HOME=/var/lib/chasqui \
  CHASQUI_NODE_DATA=/var/lib/chasqui \
  CHASQUI_NODE_LISTEN=http://0.0.0.0:7470 \
  CHASQUI_NODE_INSECURE=true
VOLUME /var/lib/chasqui
EXPOSE 7470 7471
STOPSIGNAL SIGTERM
# The node writes its address to node.json. The check stays inside the container, so it accepts any certificate.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 \
  CMD ["node", "-e", "const { address } = require(process.env.CHASQUI_NODE_DATA + '/node.json'); require(address.split(':')[0]).get(address + '/readyz', { rejectUnauthorized: false }, ({ statusCode }) => process.exit(statusCode === 200 ? 0 : 1)).on('error', () => process.exit(1))"]
ENTRYPOINT ["chasqui"]
CMD ["serve", "--local-admin"]
