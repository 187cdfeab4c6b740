# Three nodes and a ZooKeeper ensemble on one machine, for trying out a cluster. Apart from the ports, the settings also
# fit three machines. Use three in production: three replicas on one disk are no protection.
#
#   chasqui cert dev --nodes n1,n2,n3 --out certs && openssl rand -hex 32 > cluster.secret
#   sudo chown 10001 certs/node-*.pem certs/ca.pem cluster.secret    (the user in the image; compose mounts them as they are)
#   docker compose -f deploy/compose.yaml up --detach --build --wait
#   docker compose -f deploy/compose.yaml exec n1 chasqui login --data /var/lib/chasqui
#   docker compose -f deploy/compose.yaml exec n1 chasqui cluster status
#
# Each node stores its messages in SQLite, on its volume. For MySQL or MariaDB, give each node its own database in its
# environment, such as CHASQUI_NODE_STORE: mysql://USER:PASSWORD@HOST/chasqui_n1. See docs/databases.md.
name: chasqui

x-node: &node
  image: chasqui
  pull_policy: never
  depends_on: [zk1, zk2, zk3]
  restart: unless-stopped
  # On SIGTERM a node transfers its leadership, lets calls finish and writes a last checkpoint.
  stop_grace_period: 60s
  ulimits: { nofile: 65536 }
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-settings: &settings
  CHASQUI_NODE_COORDINATOR: zookeeper://zk1,zk2,zk3/chasqui
  CHASQUI_NODE_EXPECT_NODES: 3
  CHASQUI_NODE_CLUSTER_SECRET_FILE: /run/secrets/cluster.secret
  CHASQUI_NODE_PEER_CA: /run/secrets/ca.pem
  CHASQUI_NODE_PEER_CERT: /run/secrets/node.pem
  CHASQUI_NODE_PEER_KEY: /run/secrets/node.key.pem
  CHASQUI_NODE_REGISTRATION: closed

x-zookeeper: &zookeeper
  # 3.9.4 or newer: older ones can lose confirmed writes.
  image: zookeeper:3.9.7
  restart: unless-stopped
  healthcheck:
    test: [CMD, zkServer.sh, status]
    interval: 10s
    timeout: 5s
    retries: 6

x-ensemble: &ensemble
  ZOO_SERVERS: server.1=zk1:2888:3888;2181 server.2=zk2:2888:3888;2181 server.3=zk3:2888:3888;2181
  # zoo.cfg explains these times.
  ZOO_TICK_TIME: 500
  ZOO_INIT_LIMIT: 40
  ZOO_SYNC_LIMIT: 5
  # Without this, old snapshots are never deleted.
  ZOO_AUTOPURGE_PURGEINTERVAL: 24
  ZOO_AUTOPURGE_SNAPRETAINCOUNT: 3
  ZOO_ADMINSERVER_ENABLED: 'false'

services:
  n1:
    <<: *node
    # Only one service builds the image. Docker refuses parallel builds of one tag.
    build: { context: .., dockerfile: deploy/Dockerfile }
    pull_policy: build
    # A node advertises its listen address to clients, so it must resolve in this network.
    environment: { <<: *settings, CHASQUI_NODE_NAME: n1, CHASQUI_NODE_LISTEN: 'http://n1:7470', CHASQUI_NODE_PEER_LISTEN: 'n1:7471' }
    ports: ['127.0.0.1:7470:7470']
    volumes: ['n1:/var/lib/chasqui']
    secrets:
      - cluster.secret
      - ca.pem
      - { source: n1.pem, target: node.pem }
      - { source: n1.key.pem, target: node.key.pem }
  n2:
    <<: *node
    environment: { <<: *settings, CHASQUI_NODE_NAME: n2, CHASQUI_NODE_LISTEN: 'http://n2:7470', CHASQUI_NODE_PEER_LISTEN: 'n2:7471' }
    ports: ['127.0.0.1:7480:7470']
    volumes: ['n2:/var/lib/chasqui']
    secrets:
      - cluster.secret
      - ca.pem
      - { source: n2.pem, target: node.pem }
      - { source: n2.key.pem, target: node.key.pem }
  n3:
    <<: *node
    environment: { <<: *settings, CHASQUI_NODE_NAME: n3, CHASQUI_NODE_LISTEN: 'http://n3:7470', CHASQUI_NODE_PEER_LISTEN: 'n3:7471' }
    ports: ['127.0.0.1:7490:7470']
    volumes: ['n3:/var/lib/chasqui']
    secrets:
      - cluster.secret
      - ca.pem
      - { source: n3.pem, target: node.pem }
      - { source: n3.key.pem, target: node.key.pem }
  zk1:
    <<: *zookeeper
    environment: { <<: *ensemble, ZOO_MY_ID: 1 }
    volumes: ['zk1-data:/data', 'zk1-log:/datalog']
  zk2:
    <<: *zookeeper
    environment: { <<: *ensemble, ZOO_MY_ID: 2 }
    volumes: ['zk2-data:/data', 'zk2-log:/datalog']
  zk3:
    <<: *zookeeper
    environment: { <<: *ensemble, ZOO_MY_ID: 3 }
    volumes: ['zk3-data:/data', 'zk3-log:/datalog']

volumes:
  n1:
  n2:
  n3:
  zk1-data:
  zk1-log:
  zk2-data:
  zk2-log:
  zk3-data:
  zk3-log:

secrets:
  cluster.secret: { file: ../cluster.secret }
  ca.pem: { file: ../certs/ca.pem }
  n1.pem: { file: ../certs/node-n1.pem }
  n1.key.pem: { file: ../certs/node-n1.key.pem }
  n2.pem: { file: ../certs/node-n2.pem }
  n2.key.pem: { file: ../certs/node-n2.key.pem }
  n3.pem: { file: ../certs/node-n3.pem }
  n3.key.pem: { file: ../certs/node-n3.key.pem }
