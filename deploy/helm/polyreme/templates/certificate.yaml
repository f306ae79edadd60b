{{- with .Values.tls.issuerRef }}
{{- $service := printf "%s.%s.svc" $.Release.Name $.Release.Namespace }}
{{- $nodes := printf "*.%s-nodes.%s.svc.%s" $.Release.Name $.Release.Namespace $.Values.clusterDomain }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $.Release.Name }}
  labels:
    {{- include "polyreme.selector" $ | nindent 4 }}
spec:
  secretName: {{ include "polyreme.tlsSecret" $ | quote }}
  issuerRef: {{ toJson . }}
  dnsNames: {{ concat (list $.Release.Name $service (printf "%s.%s" $service $.Values.clusterDomain) $nodes) $.Values.tls.dnsNames | toJson }}
  usages: [digital signature, key encipherment, server auth]
{{- end }}
