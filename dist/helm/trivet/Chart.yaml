apiVersion: v2
name: trivet
description: A strongly consistent key-value store that speaks plain HTTP and etcd's API
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.25.0-0"
keywords: [etcd, key-value, raft]
