# docs/kubernetes.md is the manual.

# make docker builds the image. Push it to where your cluster pulls from.
image:
  repository: polyreme
  tag: "" # the chart's appVersion
imagePullSecrets: []

replicas: 3

# A Secret that you make. Its keys become variables of the environment: POLYREME_TOKEN, POLYREME_PASSWORD, and for an
# archive AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and POLYREME_ARCHIVE_KEY. "" is the name of the release.
secretName: ""

# The version of PostgreSQL that the databases of a new cluster behave as: 15 or 18. "" is 15.
postgresVersion: ""

# Where the continuous archive goes, as s3://BUCKET/PATH.
archive: ""

# A ConfigMap with the CA of an S3 server whose certificate no public CA has signed.
archiveCA:
  configMapName: ""
  key: ca.crt

# A Secret of the type kubernetes.io/tls, such as cert-manager makes. The nodes show its certificate to clients, and notice
# when it is renewed. "" means a certificate of the cluster's own CA.
tls:
  secretName: ""
  # An issuer of cert-manager, as {kind: ClusterIssuer, name: company}. The chart then asks it for that certificate.
  issuerRef: {}
  dnsNames: [] # beside those of the Services

# A Secret whose key master.key is what polyreme encryption keygen prints. The nodes encrypt their volumes with it.
encryption:
  secretName: ""

# An archive from which a new cluster gets its data, and the moment: "2026-03-01 14:05:30+01", or "" for the newest.
# A cluster that exists is never restored.
restore:
  from: ""
  at: ""

# The service account of the pods, for a role of the cloud. Choose the source with flags.s3-credentials.
serviceAccountName: ""

# For the Prometheus operator. Without a tlsConfig, Prometheus does not verify the nodes' certificates. It sends no secret.
podMonitor:
  enabled: false
  labels: {}
  interval: 15s
  tlsConfig: {}

# Further volumes of the pods, and where they are mounted: for the files of flags, or a shared directory for the archive.
extraVolumes: []
extraVolumeMounts: []

# Further flags of polyreme start, by their names: {profile: datacenter}
flags: {}

storage:
  size: 20Gi
  className: "" # the cluster's default

# Unless limits names another amount, a node may use the memory that it requests. It keeps its clients within that.
resources:
  requests: {cpu: "1", memory: 1Gi}

spread:
  # No two nodes on one machine. false allows that, for a trial.
  strictly: true

service:
  type: ClusterIP

clusterDomain: cluster.local
podAnnotations: {}
nodeSelector: {}
tolerations: []
