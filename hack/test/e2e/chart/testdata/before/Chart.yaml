apiVersion: v2
name: taudaemon
description: What version 0.1.0 of the chart made without the CRD.
version: 0.1.0
