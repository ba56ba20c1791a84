apiVersion: v2
name: rotamq
description: An MQTT broker for worker pools, as one or three nodes with TLS
type: application
version: 2.0.0
appVersion: 2.0.0
kubeVersion: ">=1.25.0-0"
