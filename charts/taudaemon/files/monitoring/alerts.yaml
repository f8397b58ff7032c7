# Alerts for the Prometheus operator. The chart installs the same rules with monitoring.enabled.
# The comment above each runbook_url is the runbook, which make generate writes to docs/reference/codes.md.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: taudaemon
spec:
  groups:
  - name: taudaemon
    rules:
    - alert: TauDaemonHalted
      expr: 'taud_halted == 1'
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} is halted: {{ $labels.reason }}'
        description: 'It neither buys nor sells, and needs manual intervention.'
        # Look up the reason under [Halts](#halts). If a user halted the agent, ask why before you resume it.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonhalted
    - alert: TauDaemonExitPending
      expr: 'taud_exit_pending == 1'
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} has had an exit pending for 5 minutes'
        description: 'A stop, a timeout or a quarantine triggered the exit. The sell is retried until the position is flat.'
        # Sell orders have [a price limit](../trading/stops.md#at-what-price), so they may not fill in a market that
        # falls fast. See [The agent does not sell](troubleshooting.md#the-agent-does-not-sell).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonexitpending
    - alert: TauDaemonOrderUnresolved
      expr: 'taud_unresolved_order_age_seconds > 180'
      labels: {severity: critical}
      annotations:
        summary: 'The {{ $labels.side }} {{ $labels.id }} of the agent {{ $labels.pod }} has no final status'
        description: 'The position is unknown, and no other order is submitted, not even an exit.'
        # Fix the exchange's error that the status shows. For example, `Permission denied` means that the API key may
        # not query orders. If you can't fix it, [tell the agent how the order
        # ended](../trading/daily.md#resolve-an-order).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonorderunresolved
    - alert: TauDaemonNoExitPossible
      expr: 'taud_position_base > 0 and on (namespace, pod) (taud_halted == 1 or on (namespace, pod) taud_cannot_sell == 1)'
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} holds {{ $value }} and cannot sell it'
        description: 'The daemon is halted, or has a problem that prevents a sale. kubectl tau status names the cause.'
        # Run `kubectl tau status NAME` for the cause, such as a halt, an exchange that is down, or a key that may not
        # sell. If the agent can't sell soon, [sell manually](../trading/daily.md#sell-manually).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonnoexitpossible
    - alert: TauDaemonMaxLossExceeded
      expr: 'taud_loss_quote > taud_loss_limit_quote'
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} has lost {{ $value | printf "%.2f" }}, more than its {{ $labels.limit }} limit'
        description: 'The price fell through the stop before a sale, an exit cost more than configured, or the limit was lowered.'
        # A loss limit never triggers a sale, so check whether a position is still open. Find the large loss with
        # `trades`. If that trade's fees were higher than `spec.economics` says, correct the manifest, because the
        # agent sizes its buys by those figures.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonmaxlossexceeded
    - alert: TauDaemonLossLimitReached
      expr: 'taud_loss_quote and taud_loss_limit_reached == 1'
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} has stopped buying at its {{ $labels.limit }} limit, with a loss of {{ $value | printf "%.2f" }}'
        description: 'A loss counts against the day limit for 24 hours. Only an edit raises the total limit.'
        # Review `trades`. Many small losses point to fees, and one large loss to a move of the market. To keep the
        # agent from buying again in the meantime, run `pause`.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonlosslimitreached
    - alert: TauDaemonHighTurnover
      expr: 'increase(taud_turnover_quote_total[1h]) / taud_capital_quote > 20'
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} traded {{ $value | printf "%.0f" }} times its capital in an hour'
        description: 'Fees and slippage are paid on all of it.'
        # Look for many short trades in `trades`. To slow the agent down, set `risk.maxTradesPerDay`, or lengthen
        # `risk.cooldown`.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonhighturnover
    - alert: TauDaemonInboxUnauthorized
      expr: 'increase(taud_inbox_unauthorized_total[10m]) > 10'
      labels: {severity: warning}
      annotations:
        summary: 'The inbox of the agent {{ $labels.pod }} keeps receiving wrong tokens'
        description: 'An attacker is guessing the token, or a sender has an old one and its signals are lost.'
        # The inbox receives signals from webhooks and AI clients. Find the sender's address in the log of the daemon,
        # or of your Ingress. If the sender is yours, give it the current token, and check whether a signal to sell
        # was lost. Otherwise, allow only your senders at the Ingress, and replace a token that could be guessed.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemoninboxunauthorized
    - alert: TauDaemonPreflightFailing
      # Pending is no fault: the preflight does not run while a position is held.
      expr: 'taud_preflight{state="Failed"} == 1'
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: 'The preflight of the agent {{ $labels.pod }} has been failing for 10 minutes'
        description: 'Buys are blocked until it passes. Exits are not affected.'
        # Correct the findings that the status lists, at the exchange or in `spec.economics`. The agent repeats [the
        # check](../trading/live.md#5-pass-the-preflight) by itself.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonpreflightfailing
    - alert: TauDaemonKillSwitch
      expr: 'taud_policy_kill_switch == 1'
      labels: {severity: warning}
      annotations:
        summary: 'The kill switch of the agent {{ $labels.pod }} is set to {{ $labels.mode }}'
        description: 'Buys are blocked until the owner of the RiskPolicy sets it to Off. Flatten also sells.'
        # Ask the owner of the [risk policy](../kubernetes/risk-policy.md) why the switch was set. When trading may
        # continue, run `kubectl tau kill-switch Off`.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonkillswitch
    - alert: TauDaemonPolicyViolated
      expr: 'taud_policy{verdict=~"Violated|Required"} == 1'
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} is outside its RiskPolicy: {{ $labels.verdict }}'
        description: 'Buys are blocked. If its own configuration has changed, it also sells its position.'
        # Correct the setting that `status.policy.message` names. If the alert says `Required`, the namespace needs a
        # [risk policy](../kubernetes/risk-policy.md).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonpolicyviolated
    - alert: TauDaemonPolicyUnreadable
      expr: 'taud_policy{verdict="Unreadable"} == 1'
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} cannot read its RiskPolicy'
        description: 'Buys are blocked, and a kill switch cannot make it sell. Its stops still work.'
        # The error is in `status.policy.message`. If the request is forbidden, check that the Role `NAME-taud` allows
        # `get` and `list` on `riskpolicies/default`. If it times out, check the API server.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonpolicyunreadable
    - alert: TauDaemonQuarantined
      expr: 'taud_quarantine_cause == 1'
      labels: {severity: warning}
      annotations:
        summary: >-
          The agent {{ $labels.pod }} is quarantined{{ with $labels.reason }} for {{ . }}{{ end }}{{ with $labels.spec }} by {{ . }}{{ end }}{{ with $labels.invariant }}, which found {{ . }} broken{{ end }}
        description: 'Buys are blocked after an anomaly. Most quarantines end automatically after enough clean ticks.'
        # Look up the reason under [Quarantines](#quarantines).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonquarantined
    - alert: TauDaemonQuarantineProlonged
      # A failed scrape must not reset the hour. With long ticks, a quarantine needs more than an
      # hour of clean ticks, which is no reason to alert.
      expr: >-
        last_over_time(taud_quarantine[5m]) == 1 and (last_over_time(taud_quarantine_manual[5m]) == 1
        or last_over_time(taud_health[5m]) == 0 or increase(taud_unhealthy_ticks_total[30m]) > 0)
      for: 1h
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} has been in quarantine for an hour'
        description: 'Either the cause persists, or the quarantine needs a manual release.'
        # Fix [the cause](#quarantines). If the status shows a `resume` command, run it afterwards.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonquarantineprolonged
    - alert: TauDaemonUnhealthy
      expr: 'taud_health == 0 unless ignoring (code, needs_fix, endangers) taud_problem_since_timestamp_seconds'
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} has had no clean tick for 5 minutes'
        description: 'Each tick had an anomaly, a warning that blocks buys or no quorum, or the Tau binary is down.'
        # The status names the fault. Look it up under [Warnings](#warnings), [Quarantines](#quarantines) or [Prices
        # are missing](troubleshooting.md#prices-are-missing).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonunhealthy
    - alert: TauDaemonAnomalies
      # Half an hour has too few ticks if they are five minutes apart, or more.
      expr: >-
        (increase(taud_unhealthy_ticks_total[30m]) >= 3) > 0.1 * increase(taud_ticks_total[30m])
        or (increase(taud_unhealthy_ticks_total[6h]) >= 3) > 0.1 * increase(taud_ticks_total[6h]) and taud_tick_interval_seconds >= 300
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: 'More than a tenth of the ticks of the agent {{ $labels.pod }} had an anomaly or a warning'
        description: 'Most of them block buys, so the agent trades less than it could.'
        # Query `sum by (code) (increase(taud_anomalies_total[1h]))` to see which faults recur, and look up their
        # codes on this page.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonanomalies
    - alert: TauDaemonTickLate
      expr: 'time() - taud_last_tick_timestamp_seconds > 3 * taud_tick_interval_seconds + 60 and on (namespace, pod) taud_halted == 0'
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.pod }} has not ticked for {{ $value | humanizeDuration }}'
        description: 'There was no tick for more than three intervals. Any open position is unguarded.'
        # The daemon is hung, or its node is short of CPU or memory. Read its log. If it does not recover, run
        # `kubectl tau restart NAME`, which keeps the position.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonticklate
    - alert: TauDaemonTickSlow
      expr: 'increase(taud_anomalies_total{code="TickOverrun"}[10m]) > 0'
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'Ticks of the agent {{ $labels.pod }} take longer than their deadline'
        description: 'A slow tick decides on stale prices.'
        # The metric `taud_ledger_commit_seconds` shows whether the disk is slow. If it is not, request more CPU for
        # the pod, or lengthen `tick.deadline`. A slow price source is not the cause.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemontickslow
    - alert: TauDaemonOracleStale
      # An agent that holds a position stays healthy while two sources confirm its price.
      expr: 'taud_oracle_fresh == 0 and on (namespace, pod) taud_health == 0'
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} has had no quorum of fresh prices for 5 minutes'
        description: 'Buys are blocked. Unless two sources agree, a position without an exchange stop is sold after `oracle.maxAgeHeld`.'
        # See [Prices are missing](troubleshooting.md#prices-are-missing).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonoraclestale
    - alert: TauDaemonLeaseThin
      # In mode Live without an exchange stop, every first start waits 332 s.
      expr: taud_lease_margin_seconds == 0 unless on (namespace, pod) taud_halted == 1
      for: 7m
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} has lost its Lease, or is waiting for it'
        description: 'Without the Lease it submits no order. Only an exchange stop guards a position.'
        # Check the API server, and the network between it and the agent's node. If such
        # [outages](../kubernetes/disruptions.md#outages-of-the-api-server) are common, consider a longer
        # [`spec.lease.duration`](configuration.md#specleaseduration).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonleasethin
    - alert: TauDaemonProblem
      expr: 'time() - taud_problem_since_timestamp_seconds > 120'
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.pod }} has had the problem {{ $labels.code }} for {{ $value | humanizeDuration }}'
        description: 'Something that the agent depends on does not work. Its status has the last error.'
        # Look up the alert's label `code` on this page. If the label `needs_fix` is `true`, the problem does not end
        # by itself.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonproblem
    - alert: TauDaemonDiskLow
      expr: 'taud_disk_low == 1'
      labels: {severity: warning}
      annotations:
        summary: 'The ledger of the agent {{ $labels.pod }} is running out of disk space'
        description: 'When the disk is full, nothing can be recorded, and the agent stops trading.'
        # Increase `spec.ledger.volume.size`. If the storage class can't expand volumes, back up the ledger, and [let
        # the agent delete old records](../kubernetes/recovery.md#keep-the-volume-from-filling-up).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemondisklow
    - alert: TauDaemonArchiveLagging
      # Ticks wait for up to 60 s.
      expr: 'taud_archive_lag_seconds > 60'
      for: 2m
      labels: {severity: warning}
      annotations:
        summary: 'The archive of the agent {{ $labels.pod }} lags by {{ $value | humanizeDuration }}'
        description: 'Buys are blocked, and exits are not. Only the volume has the latest records.'
        # The status has the object store's error. If connections time out and the store's port is not 443, add that
        # port to the chart's value `agentNetworkPolicy.extraEgress`.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonarchivelagging
    # Every operator pod exports the metrics below. `max by` deduplicates them.
    - alert: TauDaemonPositionUnguarded
      expr: 'max by (namespace, name) (taudaemon_position_unguarded) == 1'
      for: 3m
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.namespace }}/{{ $labels.name }} has an unguarded or unknown position'
        description: 'No daemon enforces its stops. The pod is not running, the daemon is halted, or the agent was suspended and has stopped.'
        # Only an exchange stop, if there is one, limits the loss. Follow the section for the agent's state, and [sell
        # manually](../trading/daily.md#sell-manually) if the agent can't run soon. The reason `PositionUnguarded`
        # means that the agent was suspended while it was halted or failing, so see [Stalled agents](#stalled-agents).
        # To keep the coins without a daemon on purpose, [end the position without a
        # sale](../trading/daily.md#end-a-position-without-a-sale).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonpositionunguarded
    - alert: TauDaemonExchangeStopMissing
      expr: 'max by (namespace, name) (taudaemon_exchange_stop_missing) == 1'
      for: 3m
      labels: {severity: critical}
      annotations:
        summary: 'The position of {{ $labels.namespace }}/{{ $labels.name }} has no working exchange stop'
        description: 'If the daemon or its node fails now, nothing limits the loss.'
        # A running daemon still enforces its own stops, and keeps trying to place the stop order. Read the exchange's
        # response in `kubectl tau logs NAME`. If `status.exchangeStop` shows `PendingNew` or `PendingCancel`, look up
        # that order at the exchange, because the daemon sends no other order until it knows this order's status.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonexchangestopmissing
    - alert: TauDaemonPending
      # A daemon that runs for a moment between two crashes must not reset the timer.
      expr: 'max by (namespace, name) (last_over_time(taudaemon_state{state="Pending"}[2m])) == 1'
      for: 20m
      labels: {severity: warning}
      annotations:
        summary: 'The agent {{ $labels.namespace }}/{{ $labels.name }} has been Pending for 20 minutes'
        description: 'Its pod does not start, or mode Paper waits until a live position is sold.'
        # See [Pending](troubleshooting.md#pending). `kubectl describe pod -l taudaemon.io/name=NAME` shows a missing
        # node, volume, image or Secret.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonpending
    - alert: TauDaemonDeletionWaits
      expr: 'time() - max by (namespace, name) (taudaemon_deletion_timestamp_seconds) > 3600'
      labels: {severity: warning}
      annotations:
        summary: 'The deletion of {{ $labels.namespace }}/{{ $labels.name }} has waited for {{ $value | humanizeDuration }}'
        description: 'The agent stays until it holds no position. kubectl tau flatten sells it, and with --keep-coins leaves you the coins.'
        # A deleted agent has waited an hour for its position to be sold. If you did not mean to delete it, apply its
        # manifest again after it has gone. See [A deletion or a suspension
        # waits](troubleshooting.md#a-deletion-or-a-suspension-waits).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemondeletionwaits
    - alert: TauDaemonLedgerRejected
      expr: 'max by (namespace, name) (taudaemon_ledger_rejected) == 1'
      labels: {severity: critical}
      annotations:
        summary: 'The ledger of {{ $labels.namespace }}/{{ $labels.name }} failed verification'
        description: 'The reported head is inconsistent with the witnessed one. The daemon is ordered to halt.'
        # The ledger was rolled back, replaced or edited, or someone restored a backup. Save `status.rejectedHead` as
        # evidence, and do not delete the volume. Then follow [the steps for a rejected
        # ledger](../kubernetes/recovery.md#if-the-operator-rejects-a-ledger).
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonledgerrejected
    - alert: TauDaemonReportStale
      # A working operator either refreshes the report once a minute, or sets the state to Unknown. An
      # old report in a state that ticks therefore means that the operator can't update the status.
      expr: >-
        max by (namespace, name) (taudaemon_state{state="Unknown"}) == 1
        or max by (namespace, name) (taudaemon_state{state=~"Running|Paused|Quarantined"})
        and time() - max by (namespace, name) (taudaemon_report_timestamp_seconds) > 300
      for: 3m
      labels: {severity: critical}
      annotations:
        summary: 'The agent {{ $labels.namespace }}/{{ $labels.name }} has no current report'
        description: 'Its state is unknown. Its node may be down, or the operator cannot update its status.'
        # If the agent's state is Unknown, follow the steps under [Unknown](troubleshooting.md#unknown). If it shows
        # another state, the operator can't update the status, so read `kubectl -n taudaemon-system logs
        # deploy/taudaemon-manager`. If the operator logs no errors, check the clock of the agent's node.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonreportstale
    - alert: TauDaemonStalled
      # As in TauDaemonPending, a moment between two crashes must not reset the timer.
      expr: 'max by (namespace, name) (last_over_time(taudaemon_state{state="Stalled"}[2m]) or taudaemon_other_operator) == 1'
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: 'The operator cannot reconcile {{ $labels.namespace }}/{{ $labels.name }}'
        description: 'The resource needs manual intervention. See its Stalled condition, or its Event OtherOperator.'
        # Look up the reason under [Stalled agents](#stalled-agents). The Event `OtherOperator` means that [two
        # operators](../kubernetes/restricted.md) are watching this agent.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonstalled
    - alert: TauDaemonOperatorDown
      # Holding the Lease is not enough, because a leader whose cache can't sync serves no agent. The
      # offset keeps a moment of work between two crashes from resetting the timer.
      expr: >-
        absent(taudaemon_operator_working{namespace="taudaemon-system"} == 1
        and taudaemon_operator_working offset 1m == 1)
      for: 5m
      labels: {severity: critical, namespace: "taudaemon-system"}
      annotations:
        summary: 'The TauDaemon operator is down, or cannot do its work'
        description: 'Agents keep trading, but receive no commands or edits. An agent that waits for one buys nothing.'
        # Read `kubectl -n taudaemon-system logs deploy/taudaemon-manager`. If the operator keeps restarting, add
        # `--previous`. Its last error names a missing permission, or a deleted namespace that you must [remove from
        # `watchNamespaces`](../kubernetes/restricted.md#one-namespace-only). If the operator logs no errors,
        # Prometheus may be unable to scrape it, so check the chart's value `scraperNamespace`. Stops and the kill
        # switch work without the operator. So does `flatten`, if you have permission for `kubectl exec`.
        runbook_url: https://github.com/taudaemon/taudaemon/blob/main/docs/reference/codes.md#taudaemonoperatordown
