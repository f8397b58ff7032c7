# Argo CD's health of a TauDaemon and of a RiskPolicy. Add it to Argo CD's settings:
#   kubectl -n argocd patch configmap argocd-cm --type merge --patch-file config/health/argocd.yaml
# A deleted agent that waits for its position is never Healthy. A successor that waits for the account, and an
# agent that is stopped with a position, are Degraded.
data:
  resource.customizations.health.taudaemon.io_TauDaemon: |
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "the operator has not observed this generation yet"}
    end
    local health = {status = "Progressing", message = "the operator has not reported the agent's status yet"}
    for _, condition in ipairs(obj.status.conditions or {}) do
      if condition.type == "Stalled" and condition.status == "True" then
        return {status = "Degraded", message = condition.message}
      end
      if condition.type == "Reconciling" and condition.status == "True" then
        return {status = "Progressing", message = condition.message}
      end
      if condition.type == "Ready" then
        health.message = condition.message
        if condition.status == "True" then
          health.status = "Healthy"
        end
      end
    end
    return health
  resource.customizations.health.taudaemon.io_RiskPolicy: |
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "the operator has not observed this generation yet"}
    end
    for _, condition in ipairs(obj.status.conditions or {}) do
      if condition.type == "Enforced" then
        return {status = condition.status == "True" and "Healthy" or "Progressing", message = condition.message}
      end
    end
    return {status = "Progressing", message = "the operator has not reported the policy's status yet"}
