
// The page shows the content of the events. Every text is set as text, never as HTML.
(() => {
  const view = charts(at("charts"), { local: true });
  let contents, navigated = 0;

  const check = c => classed(c.ok ? "ok" : "held", group("li", make("b", c.name, "icon"), make("span", c.text)));
  control.on("pause");
  control.on("flatten", {
    endsHalt: true,
    question: () => `${at("name").textContent}\nSell the position now? Nothing is bought until you run taud resume.`
      + (contents?.standing.state === "Halted" ? " If you have halted the agent, this ends the halt." : ""),
  });

  const item = i => classed(i.level, group("li", make("span", i.name, i.level && "icon"), make("small", i.text)));
  function stage(s) {
    const e = group("li", make("h3", s.name), make("b", s.result), make("small", s.note));
    if (s.items) e.append(group("ul", ...s.items.map(item)));
    return classed(s.level ? `hit ${s.level}` : s.name === "Decision" ? "end" : "", e);
  }
  const chosenTick = () => at("blocked").checked && contents.blocked || contents.latest;
  function pipeline() {
    const tick = chosenTick();
    at("ticks").hidden = !contents.blocked;
    for (const id of ["when", "says"]) write(id, tick?.[id]);
    list("pipeline", tick?.stages, stage);
    change("rules", tick?.rules ?? [], (e, all) => e.replaceChildren(...all.map(item)));
    streams();
  }
  // The daemon traces one tick a second. So this sends one request at a time, until it has the chosen tick.
  let traced, tracing = false;
  async function streams() {
    const record = chosenTick()?.record;
    if (tracing || !at("raw").open || record === traced) return;
    tracing = true;
    const response = await fetch(control.withToken(`streams?record=${record}`), { signal: AbortSignal.timeout(15000) }).catch(() => null);
    const text = await response?.text().catch(() => null), busy = response?.status === 429;
    if (text && !busy) traced = record;
    if (!busy) write("streams", text ?? "The daemon did not respond.");
    setTimeout(() => { tracing = false; streams(); }, 1100 + (busy ? 500 * Math.random() : 0));
  }
  at("raw").addEventListener("toggle", streams);
  at("ticks").addEventListener("change", () => { traced = undefined; write("streams", "Loading…"); pipeline(); });

  // otherMarkets reads one event of the portfolio.
  function otherMarkets(now) {
    if (!now.inPortfolio || Date.now() - navigated < 5000) return;
    navigated = Date.now();
    const portfolio = new EventSource(control.withToken(`../events?${zoneQuery}`));
    portfolio.onerror = () => portfolio.close();
    portfolio.onmessage = e => {
      portfolio.close();
      keepFocus(() => navigation("../", JSON.parse(e.data).agents ?? []));
    };
  }

  // forget removes what is true only while the daemon confirms it.
  function forget(removed) {
    navigated = 0;
    write("why", "");
    for (const id of ["problems", "blocks", "sources", "preflight"]) list(id, [], check);
    if (removed) navigation("../", []);
    for (const link of at("nav").querySelectorAll(".icon")) link.className = "icon idle";
  }

  function show(now) {
    contents = now;
    write("why", now.why);
    at("spent").hidden = !now.spent;
    list("position", now.position, fact);
    pipeline();
    list("details", now.details, fact);
    list("audit", now.audit, fact);
    list("problems", now.problems, check);
    list("blocks", now.blocks, check);
    list("sources", now.sources, check);
    list("preflight", now.preflight, check);
    list("activities", now.activities, s => Object.assign(group("li", group("b", dayAndClock(s.since), make("small", s.from === s.to ? `tick ${s.to}` : `ticks ${s.from}–${s.to}`)), make("span", s.text)), { className: s.kind }));
    at("empty").hidden = now.chart.time.length > 0;
    at("charts").className = now.chart.time.length ? "" : "empty";
    const candles = now.chart.high.some((high, c) => high > now.chart.low[c]);
    const latest = !candles ? 120 : innerWidth < 620 ? 32 : 60; // ticks pass faster than candles
    view.show(now.chart, at("whole").checked ? Infinity : latest);
  }

  const listen = follow(() => `events?${zoneQuery}${at("whole").checked ? "&whole" : ""}`, { show, confirmed: otherMarkets, forget });
  for (const id of ["latest", "whole"]) at(id).addEventListener("change", listen);
})();
