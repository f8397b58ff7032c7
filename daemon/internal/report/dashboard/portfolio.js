
// The page of a portfolio.
(() => {
  let plot, units, agents = [];
  write("pause", "Pause all");
  write("flatten", "Sell everything");

  function spark(prices) {
    const [svg, line] = ["svg", "polyline"].map(name => document.createElementNS("http://www.w3.org/2000/svg", name));
    const low = Math.min(...prices), range = Math.max(...prices) - low || 1;
    line.setAttribute("points", prices.map((price, i) => [84 * i / (prices.length - 1 || 1), 24 - 22 * (price - low) / range]));
    svg.append(line);
    svg.ariaHidden = "true";
    return svg;
  }

  // A row keeps its link while its amounts change, so that neither a tap nor the focus is lost.
  function rows(e) {
    const link = a => group("tr", group("th", Object.assign(make("a", a.market), { href: a.url })));
    const cell = f => group("td", signed("span", f.value), make("small", f.small));
    change("links", agents.map(a => [a.market, a.url]), () => e.replaceChildren(...agents.map(link)));
    agents.forEach((a, i) => {
      const row = e.children[i];
      while (row.children.length > 1) row.lastChild.remove();
      row.append(group("td", make("span", a.headline, `icon ${a.level}`), make("small", a.note)),
        group("td", spark(a.prices ?? [])), ...a.cells.map(cell),
        group("td", a.daily.name && track(a.daily), make("small", a.daily.text)));
    });
  }

  const size = () => ({ width: at("curve").clientWidth, height: 240 });
  // timeRange covers at least ten minutes. It reads the data, because uPlot widens a single point to years.
  const timeRange = ({ data: [times] }) => [Math.min(times[0], times.at(-1) - 600), times.at(-1)];
  function curve(box, data) {
    box.hidden = !data[0];
    at("empty").hidden = !box.hidden;
    if (box.hidden) return;
    if (plot) return plot.setData(data);
    const color = name => () => getComputedStyle(box).getPropertyValue("--" + name);
    const axis = { stroke: color("soft"), font: axisFont, ticks: { show: false }, grid: { stroke: color("grid"), width: 1 } };
    const iso = seconds => new Date(wallClock(seconds * 1e3)).toISOString().replace("T", " ");
    const times = (u, splits, i, space, step) => splits.map(s => iso(s).slice(...step >= 86400 ? [0, 10] : [5, 16]));
    const number = v => v?.toLocaleString("en", { maximumFractionDigits: v < 10 ? 6 : 2 }) ?? "";
    plot = new uPlot({
      ...size(), padding: [12, 32, 0, 0], cursor: { y: false, drag: { x: false } },
      scales: { x: { range: timeRange }, y: { range: (u, low, high) => uPlot.rangeNum(low - low / 1e3, high + high / 1e3, .1, true) } },
      axes: [{ ...axis, size: 28, space: 90, values: times }, { ...axis, size: (u, texts) => Math.max(48, axisWidth(texts)), values: (u, splits) => splits.map(number) }],
      series: [{ label: `Time (${localZone})`, value: (u, s) => iso(s ?? u.data?.[0].at(-1) ?? 0).slice(0, 19) },
        { label: "Equity", stroke: color("equity"), width: 2, points: { show: u => u.data[0].at(-1) - u.data[0][0] < 60 }, value: (u, v) => money(v ?? u.data?.[1].at(-1), units) }],
    }, data, box);
    new ResizeObserver(() => requestAnimationFrame(() => box.hidden || plot.setSize(size()))).observe(box);
  }

  control.on("pause");
  control.on("flatten", { question: () => `${at("name").textContent}\nSell every position now? Nothing is bought until you run taud resume.` });

  function markets(all) {
    agents = all;
    navigation("./", agents);
    change("agents", agents, rows);
  }
  follow(() => `events?${zoneQuery}`, {
    show(now) {
      at("barKey").hidden = !now.agents.some(a => a.daily.atRisk > a.daily.used);
      units = now.units;
      nameCurrency(units);
      markets(now.agents);
      change("curve", now.curve, curve);
    },
    forget: () => markets(agents.map(a => ({ ...a, level: "idle", headline: "Unknown", note: "" }))),
  });
})();
