{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "polyreme.selector" . | nindent 4 }}
    {{- with .Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  jobLabel: app.kubernetes.io/name # The alert rules look for the job polyreme.
  selector:
    matchLabels:
      {{- include "polyreme.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      scheme: https
      path: /metrics
      interval: {{ .Values.podMonitor.interval | quote }}
      tlsConfig: {{ .Values.podMonitor.tlsConfig | default (dict "insecureSkipVerify" true) | toJson }}
{{- end }}
