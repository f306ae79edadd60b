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

# Where the continuous archive goes, as s3://BUCKET/PATH.
archive: ""

# Further flags of polyreme start, by their names: {profile: datacenter}
flags: {}

storage:
  size: 20Gi
  className: "" # the cluster's default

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
