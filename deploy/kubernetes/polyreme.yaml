---
# Source: polyreme/templates/budget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: polyreme
  labels:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: polyreme
      app.kubernetes.io/instance: "polyreme"

---
# Source: polyreme/templates/configmap.yaml
# The number of nodes that form a new cluster. It is kept out of the pod template, where a change would restart all pods.
apiVersion: v1
kind: ConfigMap
metadata:
  name: polyreme
  labels:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
data:
  replicas: "3"

---
# Source: polyreme/templates/services.yaml
# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: polyreme
  labels:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
  ports:
    - {name: sql, port: 5432, targetPort: sql}
---
# Source: polyreme/templates/services.yaml
# For the nodes, which must find each other before any is ready, and for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: polyreme-nodes
  labels:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
  ports:
    - {name: sql, port: 5432, targetPort: sql}
    - {name: peer, port: 7432, targetPort: peer}
    - {name: http, port: 8432, targetPort: http}

---
# Source: polyreme/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: polyreme
  labels:
    app.kubernetes.io/name: polyreme
    app.kubernetes.io/instance: "polyreme"
spec:
  serviceName: polyreme-nodes
  replicas: 3
  podManagementPolicy: Parallel # none is ready without the others
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: polyreme
      app.kubernetes.io/instance: "polyreme"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: polyreme
        app.kubernetes.io/instance: "polyreme"
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false # their variables could be taken for flags
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: polyreme
                  app.kubernetes.io/instance: "polyreme"
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: polyreme
              app.kubernetes.io/instance: "polyreme"
      containers:
        - name: polyreme
          image: "polyreme:0.4.0"
          args:
            - start
            - --data=/data/node
            - --name=$(POD_NAME)
            - --sql-addr=0.0.0.0:5432
            - --peer-addr=0.0.0.0:7432
            - --http-addr=0.0.0.0:8432
            - --advertise-peer-addr=$(POD_NAME).polyreme-nodes.$(POD_NAMESPACE).svc.cluster.local:7432
            - --advertise-sql-addr=$(POD_NAME).polyreme-nodes.$(POD_NAMESPACE).svc.cluster.local:5432
            - --tls-host=polyreme,polyreme.$(POD_NAMESPACE).svc,polyreme.$(POD_NAMESPACE).svc.cluster.local
            - --join=polyreme-nodes.$(POD_NAMESPACE).svc.cluster.local:7432
            - --open-metrics # the kubelet has no password for /readyz
            - --log-format=json
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POLYREME_BOOTSTRAP_EXPECT, valueFrom: {configMapKeyRef: {name: "polyreme", key: replicas}}}
          envFrom:
            - secretRef: {name: "polyreme"}
          ports:
            - {name: sql, containerPort: 5432}
            - {name: peer, containerPort: 7432}
            - {name: http, containerPort: 8432}
          startupProbe: # a start reads the whole log
            httpGet: {scheme: HTTPS, port: http, path: /healthz}
            periodSeconds: 2
            failureThreshold: 900
          livenessProbe:
            httpGet: {scheme: HTTPS, port: http, path: /healthz}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: http, path: /readyz}
            periodSeconds: 3
            timeoutSeconds: 3
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"1","memory":"1Gi"}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
