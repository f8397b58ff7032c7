# The incident is in status.quarantine.incident.
kubectl annotate td eth-usd --overwrite --field-manager=taudaemon-cli taudaemon.io/release=i-0000004711
# Without access to the cluster, put the same annotation into git. It names one incident, so it does
# nothing later.
