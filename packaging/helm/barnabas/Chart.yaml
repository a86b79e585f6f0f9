apiVersion: v2
name: barnabas
description: An event streaming platform that speaks the Apache Kafka protocol
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
