
// The page shows the content of the events. Every text is set as text, never as HTML.
(() => {
  const view = charts(at("charts"));
  let requestID, arming;

  const check = c => Object.assign(group("li", make("b", c.name), make("span", c.text)), { className: c.ok ? "" : "no" });
  function request(e, r) {
    e.hidden = !r;
    requestID = r?.id;
    if (!r) return;
    for (const id of ["terms", "reason", "expiry"]) at(id).textContent = r[id];
    at("request-id").textContent = r.approved ? "" : `To approve it on the command line, use the ID ${r.id}.`;
    // A strategy can replace its request just before a tap, so a new one can't be approved at once.
    at("approve").disabled = true;
    clearTimeout(arming);
    arming = setTimeout(() => { at("approve").disabled = r.approved; }, 1500);
  }
  for (const action of ["approve", "deny"]) control.on(action, () => control.send("", action, requestID));
  control.on("pause", () => control.send("", "pause"));
  control.on("flatten", () => control.send("", "flatten"), () => `${at("name").textContent}\nSell the position now? Nothing is bought until you run taud resume.`);

  function show(now) {
    write("why", now.why);
    at("account").hidden = !now.inAccount;
    change("request", now.request, request);
    at("answers").hidden = !now.controls;
    list("details", now.details, fact);
    list("audit", now.audit, fact);
    change("trades", now.trades, trades);
    list("blocks", now.blocks, check);
    list("sources", now.sources, check);
    list("preflight", now.preflight, check);
    list("activities", now.activities, s => Object.assign(group("li", group("b", s.since, make("small", s.from === s.to ? `tick ${s.to}` : `ticks ${s.from}–${s.to}`)), make("span", s.text)), { className: s.kind }));
    at("empty").hidden = now.chart.time.length > 0;
    at("charts").className = now.chart.time.length ? "" : "empty";
    view.show(now.chart);
  }

  const listen = follow(() => at("whole").checked ? "events?whole" : "events", show);
  for (const id of ["latest", "whole"]) at(id).addEventListener("change", listen);
})();
