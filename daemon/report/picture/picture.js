"use strict";
// charts draws a picture into the elements of class chart in box. A pointer or the arrow keys read
// one column in all charts. It returns show, which takes the next picture.
function charts(box) {
  const gutter = 76, top0 = 8, foot = 22;
  const svgNS = "http://www.w3.org/2000/svg";
  const all = [...box.querySelectorAll(".chart")], tip = box.querySelector("#tip");
  let run, columns = 0, width = 0, drawing = 0;
  let reading = -1, height = 12, text = ""; // the tick that is read, the pointer's height, and the text

  const el = (parent, name, attrs, text) => {
    const e = document.createElementNS(svgNS, name);
    for (const k in attrs) e.setAttribute(k, attrs[k]);
    if (text !== undefined) e.textContent = text;
    return parent.appendChild(e);
  };
  const tickOf = column => Math.min(run.last, run.first + column * run.width);
  const columnOf = tick => Math.floor((tick - run.first) / run.width);
  const number = (v, digits) => v.toLocaleString("en", { minimumFractionDigits: digits, maximumFractionDigits: Math.max(digits, 0) });

  // nice gives about n round numbers from low to high.
  function nice(low, high, n) {
    const raw = (high - low) / n || 1, power = 10 ** Math.floor(Math.log10(raw));
    const step = [1, 2, 2.5, 5, 10].map(m => m * power).find(s => s >= raw);
    const out = [];
    for (let v = Math.ceil(low / step); v * step <= high + step * 1e-9; v++) out.push(v * step);
    return { values: out, digits: Math.max(0, -Math.floor(Math.log10(step) + 1e-9) + (step / power === 2.5 ? 1 : 0)) };
  }

  // timeAxis writes round times below the columns in which they lie. Ticks need not be equally far
  // apart: a daemon may have stood still.
  function timeAxis(f, y) {
    const begun = run.times[0], span = run.times[columns - 1] - begun || 1, days = span > 2 * 864e5;
    const count = Math.max(4, Math.floor((f.width - gutter) / 110));
    const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10800, 21600, 43200, 86400, 172800, 604800, 2592000, 7776000, 31536000].map(s => s * 1e3);
    const step = steps.find(s => span / s <= count) || Math.ceil(span / count / 31536e6) * 31536e6;
    let last = -Infinity;
    for (let t = Math.ceil(begun / step) * step, c = 0; t <= begun + span; t += step) {
      while (c < columns - 1 && run.times[c + 1] <= t) c++;
      const x = f.x(tickOf(c + (c < columns - 1 ? (t - run.times[c]) / (run.times[c + 1] - run.times[c]) : 0))), iso = new Date(t).toISOString();
      if (x < last + 58) continue;
      last = x;
      el(f.svg, "text", { x, y, "text-anchor": x > f.width - 30 ? "end" : "middle" }, days ? iso.slice(step >= 2592e6 ? 0 : 5, 10) : iso.slice(11, step < 6e4 ? 19 : 16));
    }
  }

  function frame(chart, height, description) {
    const width = chart.clientWidth;
    chart.querySelector("svg")?.remove();
    const svg = document.createElementNS(svgNS, "svg");
    svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
    svg.setAttribute("height", height);
    svg.setAttribute("role", "img");
    svg.setAttribute("aria-label", description);
    chart.prepend(svg);
    return { svg, width, x: tick => gutter + (run.last > run.first ? (tick - run.first) / (run.last - run.first) : .5) * (width - gutter) };
  }

  function plot(chart, height, low, high, label, n) {
    const marks = nice(low, high, n), ends = [low, high].map(v => label(v, marks.digits));
    const f = frame(chart, height, `${chart.dataset.of} over time, between ${ends[0]} and ${ends[1]}`), bottom = height - foot;
    f.bottom = bottom;
    f.y = v => bottom - (v - low) / (high - low) * (bottom - top0);
    for (const v of marks.values) {
      el(f.svg, "line", { x1: gutter, x2: f.width, y1: f.y(v), y2: f.y(v), stroke: "var(--grid)" });
      el(f.svg, "text", { x: gutter - 8, y: f.y(v) + 4, "text-anchor": "end" }, label(v, marks.digits));
    }
    timeAxis(f, height - 5);
    return f;
  }

  // line goes through every column's lowest and highest value, so no move is lost.
  function line(f, low, high, color) {
    let d = "";
    for (let c = 0; c < columns; c++) {
      const x = f.x(tickOf(c)).toFixed(1), down = c % 2;
      const pair = down ? [high[c], low[c]] : [low[c], high[c]];
      d += (c ? "L" : "M") + x + " " + f.y(pair[0]).toFixed(1) + (low[c] === high[c] ? "" : "L" + x + " " + f.y(pair[1]).toFixed(1));
    }
    el(f.svg, "path", { d, fill: "none", stroke: color, "stroke-width": 1.4, "stroke-linejoin": "round" });
  }

  const padded = (low, high) => { const p = (high - low) * .07 || Math.abs(high) * .001 || 1; return [low - p, high + p]; };
  const bounds = s => [s.low.reduce((a, b) => Math.min(a, b)), s.high.reduce((a, b) => Math.max(a, b))];

  const drawings = {
    price(chart, small) {
      // Fills lie beyond the prices, by their slippage.
      const marks = run.marks || [], fills = marks.filter(m => m.s !== "burn").map(m => +m.p), [least, most] = bounds(run.price);
      const [low, high] = padded(fills.reduce((a, b) => Math.min(a, b), least), fills.reduce((a, b) => Math.max(a, b), most));
      const f = plot(chart, small ? 240 : 320, low, high, number, small ? 4 : 6);
      for (const q of run.quarantines || [])
        el(f.svg, "rect", { x: f.x(q.from), width: Math.max(1.5, f.x(q.to) - f.x(q.from)), y: top0, height: f.bottom - top0, fill: "var(--band)" });
      line(f, run.price.low, run.price.high, "var(--price)");
      const size = marks.length > 400 ? 2.6 : marks.length > 120 ? 3.6 : 5.5;
      for (const m of marks) {
        const x = f.x(m.t), y = f.y(m.p), s = size;
        const at = m.s === "buy" ? `M${x} ${y + 3}l${s} ${1.8 * s}h${-2 * s}z` : m.s === "sell" ? `M${x} ${y - 3}l${s} ${-1.8 * s}h${-2 * s}z` : `M${x} ${f.bottom - 2 * s - 1}l${.8 * s} ${s}l${-.8 * s} ${s}l${-.8 * s} ${-s}z`;
        el(f.svg, "path", { d: at, fill: `var(--${m.s})`, stroke: "var(--card)", "stroke-width": size > 3 ? .7 : .3 });
      }
    },

    equity(chart, small) {
      // What was held from the start is worth as much more as the price rose since then.
      const since = v => run.equity.low[0] + run.hold * (v - run.price.low[0]), held = { low: run.price.low.map(since), high: run.price.high.map(since) };
      const [least, most] = bounds(run.equity), [leastHeld, mostHeld] = run.hold ? bounds(held) : [least, most];
      const [low, high] = padded(Math.min(least, leastHeld), Math.max(most, mostHeld));
      const f = plot(chart, small ? 150 : 170, low, high, number, 4), start = f.y(run.equity.low[0]);
      el(f.svg, "line", { x1: gutter, x2: f.width, y1: start, y2: start, stroke: "var(--soft)", "stroke-dasharray": "2 4" });
      box.querySelector("#held").hidden = !run.hold;
      if (run.hold) line(f, held.low, held.high, "var(--hold)");
      line(f, run.equity.low, run.equity.high, "var(--equity)");
    },

    drawdown(chart, small) {
      const worst = Math.max(1, run.drawdown.reduce((a, b) => Math.max(a, b))) / 1e4;
      const f = plot(chart, small ? 110 : 120, -worst * 1.08, 0, (v, d) => number(v, d) + " %", 3);
      // Each column's fall lasts until the next column begins, and the last one until the end.
      let d = "";
      for (let c = 0; c < columns; c++) d += `${c ? "L" : "M"}${f.x(tickOf(c)).toFixed(1)} ${f.y(-run.drawdown[c] / 1e4).toFixed(1)}`;
      d += `H${f.x(run.last).toFixed(1)}`;
      el(f.svg, "path", { d: `${d}V${f.y(0)}H${gutter}z`, fill: "var(--fall)", "fill-opacity": .22 });
      el(f.svg, "path", { d, fill: "none", stroke: "var(--fall)", "stroke-width": 1.2 });
    },

    strips(chart) {
      const row = 20, f = frame(chart, run.strips.length * row + foot, "guards and position over time: " + run.strips.map(s => s.name).join(", "));
      run.strips.forEach((s, i) => {
        const y = i * row, color = s.name === "holding" ? "var(--held)" : s.good ? "var(--good)" : "var(--warn)";
        el(f.svg, "text", { x: gutter - 8, y: y + 14, "text-anchor": "end" }, s.name);
        el(f.svg, "rect", { x: gutter, y: y + 2, width: f.width - gutter, height: row - 5, fill: "var(--grid)", rx: 2 });
        // Neighbours of one shade are one piece.
        const shade = c => Math.ceil(s.share[c] / 20), edge = c => gutter + c / columns * (f.width - gutter);
        const paths = {};
        for (let c = 0, from = 0; c < columns; c++) {
          if (c + 1 < columns && shade(c + 1) === shade(from)) continue;
          if (shade(from)) paths[shade(from)] = (paths[shade(from)] || "") + `M${edge(from).toFixed(1)} ${y + 2}H${edge(c + 1).toFixed(1)}v${row - 5}H${edge(from).toFixed(1)}z`;
          from = c + 1;
        }
        for (const k in paths) el(f.svg, "path", { d: paths[k], fill: color, "fill-opacity": .2 + .16 * k });
      });
      timeAxis(f, run.strips.length * row + foot - 5);
    },
  };

  function draw() {
    drawing = 0;
    if (!columns || !width) return;
    for (const c of all) drawings[c.dataset.of](c, width < 560);
    // The line stays with its tick while a running picture moves on.
    if (reading >= run.first) read(columnOf(reading), height);
    else hide();
  }
  // later draws with the next frame, and so not while nobody sees the page.
  const later = () => { drawing ||= requestAnimationFrame(draw); };

  // read shows a column's values next to a line through all charts, at the height y in box.
  function read(column, y) {
    clear();
    const c = Math.max(0, Math.min(columns - 1, column)), from = tickOf(c), to = Math.max(from, Math.min(run.last, run.first + (c + 1) * run.width - 1));
    const x = gutter + (c + .5) / columns * (width - gutter);
    for (const o of all) {
      const svg = o.querySelector("svg");
      el(svg, "line", { class: "cross", x1: x, x2: x, y1: 0, y2: svg.viewBox.baseVal.height - foot });
    }
    const range = s => s.low[c] === s.high[c] ? `${s.low[c]}` : `${s.low[c]} to ${s.high[c]}`;
    const rows = [new Date(run.times[c]).toISOString().slice(0, 19).replace("T", " "), from === to ? `tick ${from}` : `ticks ${from} to ${to}`, `price ${range(run.price)}`, `equity ${range(run.equity)}`, `drawdown ${run.drawdown[c] / 1e4} %`];
    for (const m of (run.marks || []).filter(m => from <= m.t && m.t <= to)) rows.push(m.s === "burn" ? `burn ${m.q}` : `${m.s} ${m.q} at ${m.p} (${m.w})`);
    const q = (run.quarantines || []).find(q => q.from <= to && from <= q.to);
    if (q) rows.push("quarantine: " + q.why);
    reading = from;
    height = y;
    tip.hidden = false;
    if (text !== rows.join()) tip.replaceChildren(...rows.map((r, i) => Object.assign(document.createElement(i ? "div" : "b"), { textContent: r })));
    text = rows.join();
    const left = all[0].offsetLeft + x, room = tip.offsetWidth + 16;
    tip.style.left = Math.max(4, left + room > box.clientWidth ? left - room : left + 14) + "px";
    tip.style.top = y + 14 + "px";
  }
  const clear = () => box.querySelectorAll(".cross").forEach(c => c.remove());
  function hide() {
    reading = -1;
    tip.hidden = true;
    clear();
  }
  function point(e) {
    const rect = e.currentTarget.getBoundingClientRect(), at = (e.clientX - rect.left - gutter) / (rect.width - gutter);
    if (!columns || at < 0 || at > 1) return hide();
    read(Math.floor(at * columns), e.clientY - box.getBoundingClientRect().top);
  }
  for (const c of all) { c.addEventListener("pointermove", point); c.addEventListener("pointerdown", point); c.addEventListener("pointerleave", hide); }
  // The first chart takes the focus: the keys read all of them.
  all[0].tabIndex = 0;
  all[0].setAttribute("role", "group");
  all[0].setAttribute("aria-label", "Charts: use the arrow keys to inspect values, and Escape to stop");
  all[0].addEventListener("blur", hide);
  all[0].addEventListener("keydown", e => {
    const far = Math.ceil(columns / 10), at = reading < 0 ? columns : columnOf(reading);
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, PageUp: at - far, PageDown: at + far, Home: 0, End: columns - 1 }[e.key];
    if (e.key === "Escape") hide();
    if (to === undefined || !columns) return;
    e.preventDefault();
    read(to, 12);
  });
  new ResizeObserver(() => { if (all[0].clientWidth !== width) { width = all[0].clientWidth; later(); } }).observe(box);
  return { show(next) { run = next; columns = run.times ? run.times.length : 0; later(); } };
}
