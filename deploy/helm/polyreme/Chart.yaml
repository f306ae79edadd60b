apiVersion: v2
name: polyreme
description: A replicated database that speaks the PostgreSQL protocol
version: 0.3.1
appVersion: 0.3.1
kubeVersion: ">=1.27.0-0"
