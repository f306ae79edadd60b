# For clients: the nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "polyreme.selector" . | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "polyreme.selector" . | nindent 4 }}
  ports:
    - {name: sql, port: 5432, targetPort: sql}
---
# For the nodes, which must find each other before any is ready, and for Prometheus.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "polyreme.selector" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "polyreme.selector" . | nindent 4 }}
  ports:
    - {name: sql, port: 5432, targetPort: sql}
    - {name: peer, port: 7432, targetPort: peer}
    - {name: http, port: 8432, targetPort: http}
