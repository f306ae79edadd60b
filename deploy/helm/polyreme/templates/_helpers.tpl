{{- define "polyreme.selector" -}}
app.kubernetes.io/name: polyreme
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}
