{{- define "polyreme.selector" -}}
app.kubernetes.io/name: polyreme
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "polyreme.tlsSecret" -}}
{{ .Values.tls.secretName | default (empty .Values.tls.issuerRef | ternary "" (printf "%s-tls" .Release.Name)) }}
{{- end }}
