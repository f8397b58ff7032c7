
// The page of an account. An approval is given on the agent's own page, which has its terms.
(() => {
  const link = l => [Object.assign(make("a", l.text), { href: l.url }), make("small", l.small)];
  let plot, units, agents = [];

  // A row keeps its link while its amounts change, so that neither a tap nor the focus is lost.
  function rows(e) {
    if (e.children.length !== agents.length || agents.some((a, i) => e.children[i].querySelector("a").textContent !== a.text)) {
      e.replaceChildren(...agents.map(a => group("li", Object.assign(group("p", ...link(a)), { className: "market" }))));
    }
    agents.forEach((a, i) => {
      const row = e.children[i], part = (name, of, parts) => Object.assign(group(name, ...parts), { className: of });
      while (row.children.length > 1) row.lastChild.remove();
      const state = make("p", a.todo === "Nothing to do." ? a.state : `${a.state} ${a.todo}`, `state ${a.level}`);
      state.append(make("small", a.why));
      row.append(state,
        part("dl", "cells", a.cells.map(fact)), part("div", "bars", (a.bars ?? []).map(bar)));
    });
  }

  const size = () => ({ width: at("curve").clientWidth, height: 240 });
  function curve(box, data) {
    box.hidden = !data[0];
    at("empty").hidden = !box.hidden;
    if (box.hidden) return;
    if (plot) return plot.setData(data);
    const color = name => () => getComputedStyle(box).getPropertyValue("--" + name);
    const axis = { stroke: color("soft"), font: "11.5px system-ui, sans-serif", ticks: { show: false }, grid: { stroke: color("grid"), width: 1 } };
    const iso = seconds => new Date(seconds * 1e3).toISOString().replace("T", " ");
    const times = (u, splits, i, space, step) => splits.map(s => iso(s).slice(...step >= 86400 ? [0, 10] : [5, 16]));
    const number = v => v?.toLocaleString("en", { maximumFractionDigits: v < 10 ? 6 : 2 }) ?? "";
    plot = new uPlot({
      ...size(), padding: [12, 32, 0, 0], tzDate: s => uPlot.tzDate(new Date(s * 1e3), "UTC"), cursor: { y: false, drag: { x: false } },
      scales: { x: { range: (u, from, to) => [Math.min(from, to - 600), to] }, y: { range: (u, low, high) => uPlot.rangeNum(low - low / 1e3, high + high / 1e3, .1, true) } },
      axes: [{ ...axis, size: 28, space: 90, values: times }, { ...axis, size: 72, values: (u, splits) => splits.map(number) }],
      series: [{ label: "Time (UTC)", value: (u, s) => iso(s ?? u.data?.[0].at(-1) ?? 0).slice(0, 19) },
        { label: "Equity", stroke: color("equity"), width: 1.5, points: { show: u => u.data[0].at(-1) - u.data[0][0] < 60 }, value: (u, v) => money(v ?? u.data?.[1].at(-1), units) }],
    }, data, box);
    new ResizeObserver(() => requestAnimationFrame(() => box.hidden || plot.setSize(size()))).observe(box);
  }

  // toAll sends a request to every agent. It is done only if each has done it.
  async function toAll(action) {
    const all = await Promise.all(agents.map(async a => ({ name: a.text, ...await control.send(a.url, action) })));
    return { done: all.every(r => r.done), text: all.map(r => `${r.name} – ${r.text}`).join("\n") };
  }
  control.on("pause", () => toAll("pause"));
  control.on("flatten", () => toAll("flatten"), () => `${at("name").textContent}\nSell every position now? Nothing is bought until you run taud resume.`);

  follow(() => "events", now => {
    agents = now.agents;
    units = now.units;
    nameCurrency(units);
    list("requests", now.requests, r => group("li", ...link(r)));
    change("agents", agents, rows);
    change("curve", now.curve, curve);
    change("trades", now.trades, trades);
  });
})();
