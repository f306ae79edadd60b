{{- $domain := printf "$(POD_NAMESPACE).svc.%s" .Values.clusterDomain }}
{{- $nodes := printf "%s-nodes.%s" .Release.Name $domain }}
{{- $tlsSecret := include "polyreme.tlsSecret" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "polyreme.selector" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel # none is ready without the others
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- include "polyreme.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "polyreme.selector" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      enableServiceLinks: false # their variables could be taken for flags
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- if .Values.spread.strictly }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "polyreme.selector" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "polyreme.selector" . | nindent 14 }}
      containers:
        - name: polyreme
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          args:
            - start
            - --data=/data/node
            - --name=$(POD_NAME)
            - --sql-addr=0.0.0.0:5432
            - --peer-addr=0.0.0.0:7432
            - --http-addr=0.0.0.0:8432
            - --advertise-peer-addr=$(POD_NAME).{{ $nodes }}:7432
            - --advertise-sql-addr=$(POD_NAME).{{ $nodes }}:5432
            - --tls-host={{ .Release.Name }},{{ .Release.Name }}.$(POD_NAMESPACE).svc,{{ .Release.Name }}.{{ $domain }}
            - --join={{ $nodes }}:7432
            - --open-metrics # the kubelet has no password for /readyz
            - --log-format=json
            {{- with .Values.postgresVersion }}
            - {{ printf "--postgres-version=%v" . | quote }}
            {{- end }}
            {{- with .Values.archive }}
            - {{ printf "--archive=%s" . | quote }}
            {{- end }}
            {{- if $tlsSecret }}
            - --tls-cert=/etc/polyreme/tls/tls.crt
            - --tls-key=/etc/polyreme/tls/tls.key
            {{- end }}
            {{- with .Values.restore.from }}
            - {{ printf "--restore-from=%s" . | quote }}
            {{- end }}
            {{- with .Values.restore.at }}
            - {{ printf "--restore-at=%s" . | quote }}
            {{- end }}
            {{- range $name, $value := .Values.flags }}
            - {{ printf "--%s=%v" $name $value | quote }}
            {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POLYREME_BOOTSTRAP_EXPECT, valueFrom: {configMapKeyRef: {name: {{ .Release.Name | quote }}, key: replicas}}}
            {{- if .Values.archiveCA.configMapName }}
            - {name: SSL_CERT_FILE, value: /etc/polyreme/archive-ca/ca.crt}
            {{- end }}
            {{- if .Values.encryption.secretName }}
            - {name: POLYREME_ENCRYPTION_KEY_FILE, value: /etc/polyreme/encryption/master.key} # kubectl exec gets it, too
            {{- end }}
          envFrom:
            - secretRef: {name: {{ .Values.secretName | default .Release.Name | quote }}}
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
          resources: {{ toJson (merge (dict) (deepCopy (.Values.resources | default dict)) (dict "limits" (pick ((.Values.resources).requests | default dict) "memory"))) }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if $tlsSecret }}
            - {name: tls, mountPath: /etc/polyreme/tls, readOnly: true}
            {{- end }}
            {{- if .Values.archiveCA.configMapName }}
            - {name: archive-ca, mountPath: /etc/polyreme/archive-ca, readOnly: true}
            {{- end }}
            {{- if .Values.encryption.secretName }}
            - {name: encryption, mountPath: /etc/polyreme/encryption, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with $tlsSecret }}
        - {name: tls, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.archiveCA.configMapName }}
        - {name: archive-ca, configMap: {name: {{ . | quote }}, items: [{key: {{ $.Values.archiveCA.key | quote }}, path: ca.crt}]}}
        {{- end }}
        {{- with .Values.encryption.secretName }}
        - {name: encryption, secret: {secretName: {{ . | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
