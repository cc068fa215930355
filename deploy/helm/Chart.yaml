apiVersion: v2
name: sluice
description: A message queue for many tenants
type: application
version: 0.7.0
appVersion: 0.7.0
