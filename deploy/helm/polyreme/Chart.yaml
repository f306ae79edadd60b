apiVersion: v2
name: polyreme
description: A replicated database that speaks the PostgreSQL protocol
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
