apiVersion: v2
name: distort
description: Storage for Kubernetes over NVMe over Fabrics
type: application
version: 0.3.0
appVersion: 0.3.0
kubeVersion: ">=1.31.0-0"
home: https://github.com/distort-io/distort
