# Three nodes with TLS and three ZooKeeper servers, spread over three machines and their zones.
# README.md says how to create the secret `chasqui` and how to set the image.
apiVersion: v1
kind: Service
metadata:
  name: chasqui
spec:
  selector: { app.kubernetes.io/name: chasqui }
  ports:
    - { name: https, port: 7470, targetPort: https }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chasqui
spec:
  serviceName: chasqui
  replicas: 3
  # A new cluster waits for all three nodes, so no pod may wait for another one to be ready.
  podManagementPolicy: Parallel
  # A ready node may still be catching up. An update gives it this long before it stops the next one.
  minReadySeconds: 60
  selector:
    matchLabels: { app.kubernetes.io/name: chasqui }
  template:
    metadata:
      labels: { app.kubernetes.io/name: chasqui }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: chasqui }
      # DoNotSchedule would be stricter, but would start no pod on machines without a zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: chasqui }
      automountServiceAccountToken: false
      enableServiceLinks: false
      # On SIGTERM a node lets calls finish and writes a last checkpoint.
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: chasqui
          image: chasqui
          args: [serve]
          env:
            - name: CHASQUI_NODE_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            # Kubernetes 1.35 and newer copy this label from the machine. Without the label, the node has no zone.
            - name: CHASQUI_NODE_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # The heap is half of the memory limit below. Change both together.
            - { name: NODE_OPTIONS, value: --max-old-space-size=1024 }
            - { name: CHASQUI_NODE_DATA, value: /var/lib/chasqui }
            - { name: CHASQUI_NODE_LISTEN, value: 'https://0.0.0.0:7470' }
            - { name: CHASQUI_NODE_INSECURE, value: 'false' }
            - { name: CHASQUI_NODE_REGISTRATION, value: closed }
            - { name: CHASQUI_NODE_ADMIN_PASSWORD_FILE, value: /etc/chasqui/admin.password }
            - { name: CHASQUI_NODE_TLS_CERT, value: /etc/chasqui/node-$(CHASQUI_NODE_NAME).pem }
            - { name: CHASQUI_NODE_TLS_KEY, value: /etc/chasqui/node-$(CHASQUI_NODE_NAME).key.pem }
            - name: CHASQUI_NODE_COORDINATOR
              value: zookeeper://zookeeper-1.zookeeper,zookeeper-2.zookeeper,zookeeper-3.zookeeper/chasqui
            - { name: CHASQUI_NODE_EXPECT_NODES, value: '3' }
            - { name: CHASQUI_NODE_CLUSTER_SECRET_FILE, value: /etc/chasqui/cluster.secret }
            # Nodes learn each other's addresses from ZooKeeper, so a pod may come back with a new one.
            - { name: CHASQUI_NODE_PEER_LISTEN, value: '$(POD_IP):7471' }
            - { name: CHASQUI_NODE_PEER_CA, value: /etc/chasqui/ca.pem }
            - { name: CHASQUI_NODE_PEER_CERT, value: $(CHASQUI_NODE_TLS_CERT) }
            - { name: CHASQUI_NODE_PEER_KEY, value: $(CHASQUI_NODE_TLS_KEY) }
          ports:
            - { name: https, containerPort: 7470 }
            - { name: peers, containerPort: 7471 }
          # A node listens only after it has joined the cluster and read its store. That may take up to 30 minutes.
          startupProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: https, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            # The service needs a moment to stop sending new connections here.
            preStop:
              exec: { command: [sleep, '5'] }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/chasqui }
            - { name: secrets, mountPath: /etc/chasqui, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: secrets
          secret: { secretName: chasqui, defaultMode: 288 } # 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: chasqui
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: chasqui }
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper
spec:
  clusterIP: None
  # The servers must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: zookeeper }
  ports:
    - { name: client, port: 2181, targetPort: client }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
spec:
  serviceName: zookeeper
  replicas: 3
  # A pod's number is its server id.
  ordinals: { start: 1 }
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: zookeeper }
  template:
    metadata:
      labels: { app.kubernetes.io/name: zookeeper }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: zookeeper }
      # DoNotSchedule would be stricter, but would start no pod on machines without a zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: zookeeper }
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: zookeeper
          # 3.9.4 or newer: older ones can lose confirmed writes.
          image: zookeeper:3.9.7
          env:
            - name: ZOO_MY_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-1.zookeeper:2888:3888;2181
                server.2=zookeeper-2.zookeeper:2888:3888;2181
                server.3=zookeeper-3.zookeeper:2888:3888;2181
            # DNS may not have the address of a new pod yet, so a server must not need it to listen.
            - { name: ZOO_CFG_EXTRA, value: quorumListenOnAllIPs=true }
            - { name: ZOO_DATA_LOG_DIR, value: /data }
            # deploy/zoo.cfg explains these times.
            - { name: ZOO_TICK_TIME, value: '500' }
            - { name: ZOO_INIT_LIMIT, value: '40' }
            - { name: ZOO_SYNC_LIMIT, value: '5' }
            # Without this, old snapshots are never deleted.
            - { name: ZOO_AUTOPURGE_PURGEINTERVAL, value: '24' }
            - { name: ZOO_ADMINSERVER_ENABLED, value: 'false' }
            - { name: ZK_SERVER_HEAP, value: '256' }
          ports:
            - { name: client, containerPort: 2181 }
            - { name: quorum, containerPort: 2888 }
            - { name: election, containerPort: 3888 }
          livenessProbe:
            tcpSocket: { port: client }
            initialDelaySeconds: 30
            failureThreshold: 6
          # Succeeds only in a server that belongs to a quorum.
          readinessProbe:
            exec: { command: [zkServer.sh, status] }
            timeoutSeconds: 10
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            limits: { memory: 768Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 2Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zookeeper
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: zookeeper }
---
# ZooKeeper's traffic is not encrypted, so no other pod may reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zookeeper
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: zookeeper }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: chasqui }
      ports:
        - port: 2181
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: zookeeper }
