"use strict";
// money formats a sum in the quote currency of a chart.Units.
const money = (v, units) => v === undefined ? "" :
  `${v.toLocaleString("en", { minimumFractionDigits: Math.min(2, units.decimals), maximumFractionDigits: units.quote ? units.decimals : Math.abs(v) < 1 ? 8 : 2 })} ${units.quote}`.trim();
// nameCurrency adds the quote currency to the headings of bare numbers.
function nameCurrency({ quote }) {
  for (const e of document.querySelectorAll("[data-currency]:empty")) e.textContent = quote && ` in ${quote}`;
}

// wallClock shifts a Unix time in milliseconds, so that its UTC fields are those of the viewer's zone.
const wallClock = ms => ms - zoneOffset(ms);
const zoneOffset = ms => localZone === "UTC" ? 0 : new Date(ms).getTimezoneOffset() * 6e4;
let localZone = "UTC"; // A dashboard sets the name of the zone that the daemon's texts are in.

// uPlot scales only the digits before "px" by the pixel ratio, so the size must be a whole number.
const axisFont = "12px system-ui, sans-serif";
// axisWidth returns the pixels that an axis needs for these texts.
const ruler = Object.assign(document.createElement("canvas").getContext("2d"), { font: axisFont });
const axisWidth = texts => 10 + Math.ceil(Math.max(0, ...(texts ?? []).map(text => ruler.measureText(text ?? "").width)));

// charts plots a chart.Chart into box with uPlot. The x axis counts candles, not time, so a closed
// market leaves no hole. All plots share one zoom and one cursor. Times are in UTC, as in price files, or
// with local in the viewer's zone.
function charts(box, { local } = {}) {
  let gutter = 72, needed = 0; // pixels of the y axes, and those that their widest text needs
  const candleWidth = 6, fewest = 12; // pixels, and columns at full zoom
  const pane = name => box.querySelector(`[data-of=${name}]`), tip = box.querySelector("#tip"), theme = getComputedStyle(box);
  const portfolio = !pane("price"), main = portfolio ? "equity" : "price"; // a portfolio has no price or ticks
  const color = name => theme.getPropertyValue("--" + name);
  let run, plots, frame = 0, width = 0, log = false, latest, names, groups = []; // groups are the panes of the strategy's lines
  let zoom = null; // [from, to) in columns since the run began, so it stays put while a rolling chart moves on
  let bars = [], reading = -1, tipTop = 40; // the visible candles, and the one that the tooltip shows

  const amount = v => v.toLocaleString("en", Math.abs(v) >= 1e4 ? { maximumFractionDigits: 2 } : { maximumSignificantDigits: 6 });
  const bare = v => amount(v).replace(/\.\d$/, "$&0"), price = v => `${bare(v)} ${run.units.quote}`.trim(), coins = v => `${amount(v)} ${run.units.base}`.trim();
  const filled = o => o.side === "burn" ? `burned ${money(+o.qty, run.units)}` : `${o.side === "buy" ? "bought" : "sold"} ${coins(+o.qty)}` + (+o.price ? ` at ${price(+o.price)}` : "");
  const iso = ms => new Date(ms).toISOString().replace("T", " ");
  const moment = ms => iso(ms).slice(0, run.step >= 8e7 ? 10 : run.step >= 6e4 ? 16 : 19);
  const visible = () => zoom ? zoom.map(c => c - run.dropped) : [0, run.time.length];

  // merge returns the columns from a up to b as one candle.
  function merge(a, b) {
    const bar = { a, b, open: run.open[a], high: 0, low: Infinity, close: run.close[b - 1], equity: run.equity[b - 1], ticked: !!(run.tick[b - 1] || run.equity[b - 1]), volume: 0, drawdown: 0, orders: [] };
    for (let c = a; c < b; c++) {
      bar.high = Math.max(bar.high, run.high[c]);
      bar.low = Math.min(bar.low, run.low[c]);
      bar.drawdown = Math.max(bar.drawdown, run.drawdown[c] / 1e4);
      bar.volume += run.volume[c];
      bar.stop = run.stop[c] || bar.stop;
      bar.takeProfit = run.takeProfit[c] || bar.takeProfit;
      for (const state of ["quarantine", "paused", "blocked"]) bar[state] ||= run[state][c];
      if (run.ordersAt.has(c)) bar.orders.push(...run.ordersAt.get(c));
    }
    return bar;
  }

  function setZoom(from, to) {
    const n = run.time.length, size = Math.min(n, Math.max(fewest, Math.round(to - from)));
    from = Math.max(0, Math.min(n - size, Math.round((from + to - size) / 2)));
    zoom = size < n ? [run.dropped + from, run.dropped + from + size] : null;
    later();
  }
  // scale zooms by a factor, and keeps the place at the given share of the width.
  function scale(factor, at = .5) {
    const [from, to] = visible(), pivot = from + (to - from) * at;
    setZoom(pivot - (pivot - from) * factor, pivot + (to - pivot) * factor);
  }
  function pan(share) {
    const [from, to] = visible(), by = (to - from) * share;
    setZoom(from + by, to + by);
  }
  const actions = { in: () => scale(.5), out: () => scale(2), left: () => pan(-.5), right: () => pan(.5), all: () => setZoom(0, run.time.length), log: toggleLog };
  // toggleLog switches the scale of price and equity. uPlot needs new plots for that.
  function toggleLog() {
    box.querySelector("[data-do=log]").setAttribute("aria-pressed", log = !log);
    rebuild();
  }
  function rebuild() {
    for (const u of Object.values(plots ?? {})) u.destroy();
    plots = null;
    later();
  }

  // The time axis labels the first candle of each round period. A period is its length in
  // seconds, or in months if negative.
  const periods = [1, 2, 5, 15, 30, 60, 120, 300, 900, 1800, 3600, 7200, 10800, 21600, 43200, 86400, 172800, 604800, 1209600, -1, -3, -6, -12, -24, -60, -120, -600];
  let period;
  function timeSplits(u) {
    const room = u.width / 95, time = i => run.time[bars[i].a], span = (time(bars.length - 1) - time(0)) / 1e3;
    period = periods.find(p => span / (p < 0 ? -p * 2.63e6 : p) <= room) ?? periods.at(-1);
    const key = i => { const d = new Date(time(i)); return Math.floor(period < 0 ? (d.getUTCFullYear() * 12 + d.getUTCMonth()) / -period : d / 1e3 / period); };
    const splits = [], gap = 72 / (u.width - gutter) * bars.length;
    for (let i = Math.ceil(gap / 3); i < bars.length; i++) if (key(i) !== key(i - 1) && i - (splits.at(-1) ?? -gap) >= gap) splits.push(i);
    return splits;
  }
  function timeLabel(i) {
    const ms = run.time[bars[i].a], t = iso(ms), round = iso(ms - ms % (Math.abs(period) * 1e3));
    if (period < 0) return t.slice(0, period <= -12 ? 4 : 7);
    return period >= 86400 || round.includes("00:00:00") ? t.slice(5, 10) : round.slice(11, period < 60 ? 19 : 16);
  }

  // paint returns a uPlot hook that calls each for every candle, with its place in canvas pixels.
  const paint = each => u => {
    const w = u.bbox.width / bars.length, y = v => Math.round(u.valToPos(v, "y", true));
    const colors = {}, fill = name => { u.ctx.fillStyle = colors[name] ??= color(name); };
    u.ctx.save();
    bars.forEach((bar, i) => {
      const left = Math.round(u.bbox.left + i * w), right = Math.round(u.bbox.left + (i + 1) * w);
      each(bar, { u, ctx: u.ctx, left, w: right - left, x: Math.round(u.bbox.left + (i + .5) * w), y, fill, px: Math.round(uPlot.pxRatio) || 1 });
    });
    u.ctx.restore();
  };
  const flat = () => bars.every(bar => bar.high === bar.low); // closes only: a line reads better
  const candles = paint((bar, { u, ctx, left, w, x, y, fill, px }) => {
    if (bar.quarantine || bar.paused) { fill(bar.quarantine ? "band" : "pause"); ctx.fillRect(left, u.bbox.top, w, u.bbox.height); }
    for (const [level, name] of [[bar.stop, "fall"], [bar.takeProfit, "buy"]]) {
      if (level >= u.scales.y.min && level <= u.scales.y.max) { fill(name); ctx.fillRect(left, y(level), Math.max(px, w - px), px); }
    }
    if (u.data[1][0] !== null) return;
    const half = Math.min(7 * px, Math.floor(u.bbox.width / bars.length * .33)), top = y(Math.max(bar.open, bar.close));
    fill(bar.close >= bar.open ? "rise" : "drop");
    ctx.fillRect(x, y(bar.high), px, y(bar.low) - y(bar.high));
    ctx.fillRect(x - half, top, 2 * half + px, Math.max(px, y(Math.min(bar.open, bar.close)) - top));
  });
  let markSize, mostVolume;
  const volumes = paint((bar, { u, ctx, left, w, fill, px }) => { // in the lowest fifth of the price chart
    const height = Math.ceil(bar.volume / mostVolume * u.bbox.height / 5) || 0;
    fill("soft");
    ctx.globalAlpha = .3;
    ctx.fillRect(left, u.bbox.top + u.bbox.height - height, Math.max(px, w - px), height);
  });
  const marks = paint((bar, { u, ctx, w, x, y, fill, px }) => {
    if (bar.blocked && !bars[bars.indexOf(bar) - 1]?.blocked) { // a lasting signal gets one mark
      Object.assign(ctx, { strokeStyle: color("held"), lineWidth: 1.5 * px });
      ctx.stroke(new Path2D(`M${x - 3.5 * px} ${y(bar.low) + 15 * px}a${5 * px} ${5 * px} 0 1 1 .01 .01l${7 * px} ${-7 * px}`));
    }
    for (const side of ["buy", "sell", "burn"]) {
      const order = bar.orders.find(o => o.side === side), s = markSize * px;
      if (!order) continue;
      // A triangle points at the candle from outside, and a dot on it is the fill's price.
      const shape = { buy: `l${s} ${1.7 * s}h${-2 * s}z`, sell: `l${s} ${-1.7 * s}h${-2 * s}z`, burn: `l${s} ${-s}l${-s} ${-s}l${-s} ${s}z` }[side];
      const tipY = { buy: y(Math.min(bar.low, order.price)) + 5 * px, sell: y(Math.max(bar.high, order.price)) - 5 * px, burn: u.bbox.top + u.bbox.height }[side];
      const path = new Path2D(`M${x + px / 2} ${tipY}${shape}`);
      if (side !== "burn" && w >= 9 * px) path.addPath(new Path2D(`M${x - 2.5 * px} ${y(+order.price)}a${3 * px} ${3 * px} 0 1 1 0 .01z`));
      Object.assign(ctx, { strokeStyle: color("card"), lineWidth: 2 * px });
      ctx.stroke(path);
      fill({ buy: "entry", sell: "sell", burn: "burn" }[side]);
      ctx.fill(path);
    }
  });
  // The open position's levels. A target that would flatten the candles is left out.
  const levels = () => [["entry", "entry"], ["stop", "fall"], ["floor", "soft"], ["target", "buy"]]
    .map(([name, tone]) => ({ name, tone, value: +run.levels?.[name] })).filter(l => l.value > 0 && l.value < 2 * run.levels.entry);
  const tagHeight = 18; // pixels, with the gap to the next tag
  // tags returns the newest price and the levels that are in view, placed so that no tag covers another.
  function tags(u) {
    const px = uPlot.pxRatio;
    const newest = local && visible()[1] === run.time.length ? [{ name: "", tone: "ink", value: run.close.at(-1) }] : [];
    const all = [...newest, ...levels()].filter(l => l.value >= u.scales.y.min && l.value <= u.scales.y.max);
    let free = 0;
    return all.sort((a, b) => b.value - a.value).map((l, i) => {
      const y = Math.round(u.valToPos(l.value, "y", true));
      const top = Math.max(free, Math.min(y - 8 * px, u.ctx.canvas.height - (all.length - i) * tagHeight * px));
      free = top + tagHeight * px;
      return { ...l, y, top, bottom: free };
    });
  }
  function levelLines(u) {
    const { ctx, bbox } = u;
    const px = uPlot.pxRatio;
    const right = bbox.left + bbox.width;
    const placed = tags(u);
    // A number of the axis is erased if a tag would cover a part of it. uPlot has no public list of them.
    const half = 7 * px;
    for (const y of (u.axes[1]._splits ?? []).map(v => u.valToPos(v, "y", true))) {
      if (placed.some(l => y + half > l.top && y - half < l.bottom)) ctx.clearRect(right, y - half, gutter * px, 2 * half);
    }
    ctx.save();
    Object.assign(ctx, { font: `600 ${11 * px}px system-ui, sans-serif`, textAlign: "left", textBaseline: "top" });
    for (const l of placed) {
      ctx.fillStyle = color(l.tone);
      for (let x = 0; l.name && x < bbox.width - 5 * px; x += 8 * px) ctx.fillRect(bbox.left + x, l.y, 5 * px, px);
      ctx.fillRect(right, l.top, gutter * px, (tagHeight - 1) * px);
      ctx.fillStyle = color("card");
      const text = `${l.name} ${bare(l.value)}`.trim();
      needed = Math.max(needed, 8 + Math.ceil(ctx.measureText(text).width / px));
      ctx.fillText(text, right + 5 * px, l.top + 3.5 * px);
    }
    ctx.restore();
  }

  // padded leaves a share of the range free below it, and a little above.
  function padded(low, high, below = .08) {
    if (log) { const f = high / low > 1 ? high / low : 1.01; return [low / f ** below, high * f ** .08]; }
    const span = high - low || Math.abs(high) * .0125 || 12.5;
    return [low - span * below, high + span * .08];
  }
  function priceRange() {
    const fills = bars.flatMap(bar => bar.orders.filter(o => o.side !== "burn").map(o => +o.price));
    const low = fills.reduce((a, b) => Math.min(a, b), Math.min(...bars.map(bar => bar.low)));
    const high = fills.reduce((a, b) => Math.max(a, b), Math.max(...bars.map(bar => bar.high)));
    // A distant stop would flatten the candles. The tooltip still shows it.
    const near = bars.flatMap(bar => [bar.stop, bar.takeProfit]).filter(v => v > Math.max(0, 2 * low - high) && v < 2 * high - low);
    if (visible()[1] === run.time.length) near.push(...levels().map(l => l.value));
    return padded(Math.min(low, ...near), Math.max(high, ...near), mostVolume ? .3 : .08);
  }
  const decimals = step => ((+step.toPrecision(6)).toLocaleString("en", { maximumFractionDigits: 14 }).split(".")[1] || "").length;
  const digits = (step, unit) => !unit && decimals(step) === 1 ? 2 : decimals(step); // money has cents, not dimes
  const labels = unit => (u, splits, axis, space, step) =>
    splits.map(v => v < 0 && u === plots?.price ? "" // the room for the volume
      : (v || 0).toLocaleString("en", { minimumFractionDigits: digits(step, unit), maximumFractionDigits: digits(step, unit) }) + unit);

  // logSplits returns round values at about equal distances. uPlot's own leave a narrow range without any.
  function logSplits(u, axis, low, high) {
    const n = Math.max(2, Math.floor(u.height / 45)), factor = (high / low) ** (1 / n);
    const round = v => { const unit = 10 ** Math.floor(Math.log10(v * Math.min(1, (factor - 1) / 1.5))); return Math.round(v / unit) * unit; };
    return [...new Set(Array.from({ length: n }, (_, i) => round(low * factor ** (i + .5))))].filter(v => v >= low && v <= high);
  }
  const logAxis = { splits: logSplits, filter: (u, splits) => splits, values: (u, splits) => splits.map(amount) };

  function plot(name, { series, range, log, axis = log ? logAxis : {}, draw = [], dated = true }) {
    const style = { stroke: () => color("soft"), font: axisFont, ticks: { show: false }, grid: { stroke: () => color("grid"), width: 1 } };
    const u = new uPlot({
      width, height: pane(name).clientHeight || 100, padding: [8, 0, dated ? 0 : 8, 2], legend: { show: false },
      scales: { x: { time: false, range: () => [-.5, bars.length - .5] }, y: { range, distr: log ? 3 : 1 } },
      axes: [{ ...style, size: dated ? 26 : 1, splits: timeSplits, values: (u, splits) => dated ? splits.map(timeLabel) : [] }, { ...style, side: 1, size: (u, texts) => (needed = Math.max(needed, axisWidth(texts)), gutter), space: 30, values: labels(""), ...axis }],
      series: [{}, ...series.map(([stroke, more]) => ({ stroke: () => color(stroke), width: 1.5, points: { show: (u, i) => u.data[i].filter(v => v !== null).length === 1 }, ...more }))],
      cursor: { y: false, points: { show: false }, drag: { setScale: false, dist: 6 }, bind: { dblclick: () => actions.all } },
      hooks: {
        draw,
        setSelect: [u => {
          if (!u.select.width) return;
          const at = x => bars[u.posToIdx(x)];
          setZoom(at(u.select.left).a, at(u.select.left + u.select.width).b);
          u.setSelect({ width: 0, height: 0 }, false);
        }],
      },
    }, [[], ...series.map(() => [])], pane(name));
    const point = e => { tipTop = e.clientY - box.getBoundingClientRect().top + 14; read(u.posToIdx(e.clientX - u.over.getBoundingClientRect().left)); };
    u.over.addEventListener("pointermove", point);
    u.over.addEventListener("pointerdown", point);
    u.over.addEventListener("mouseleave", () => read(-1));
    // A trackpad's pinch arrives as a wheel event with Ctrl. The wheel alone scrolls the page.
    u.over.addEventListener("wheel", e => {
      if (!e.ctrlKey && !e.metaKey) return;
      e.preventDefault();
      scale(e.deltaY < 0 ? .8 : 1.25, e.offsetX / u.over.clientWidth);
    }, { passive: false });
    // Two fingers move and zoom: the columns under them stay there. One finger reads values.
    let grip;
    const fingers = e => [...e.touches].map(t => (t.clientX - u.over.getBoundingClientRect().left) / u.over.clientWidth);
    u.over.addEventListener("touchstart", e => { const [from, to] = visible(); grip = fingers(e).map(at => from + at * (to - from)); }, { passive: true });
    u.over.addEventListener("touchmove", e => {
      const [a, b] = fingers(e), size = (grip[1] - grip[0]) / (b - a);
      if (!(size > 0 && size < Infinity)) return;
      e.preventDefault();
      read(-1);
      setZoom(grip[0] - a * size, grip[0] + (1 - a) * size);
    }, { passive: false });
    return u;
  }

  // The strategy's lines never change the scale of the prices, and get no tag that could pose as the stop's.
  const linesOf = group => run.lines.filter(l => l.pane === group), toneOf = l => "plot" + run.lines.indexOf(l);
  const strokes = group => linesOf(group).map(l => [toneOf(l)]), valuesOf = group => linesOf(group).map(l => bar => l.values[bar.b - 1]);
  const perGroup = of => Object.fromEntries(groups.map((group, i) => ["own" + i, of(group, "own" + i)]));
  const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 5 }).format;
  function lineRange(u, low, high) {
    const room = Math.max((high - low) * .08, Math.abs(high) / 1e3, low || high ? 1e-9 : 1);
    return [low - room, high + room];
  }
  function nameLines() {
    const note = box.querySelector("#lines-note");
    if (note.textContent !== run.note) note.textContent = run.note;
    const next = JSON.stringify(run.lines, ["name", "pane"]);
    if (next === names) return;
    names = next;
    const element = (name, properties, ...children) => { const e = Object.assign(document.createElement(name), properties); e.append(...children); return e; };
    const keys = group => linesOf(group).map(l => element("span", {}, element("i", { className: "plot", style: `background: var(--${toneOf(l)})` }), l.name));
    groups = [...new Set(run.lines.map(l => l.pane).filter(Boolean))];
    box.querySelector("#lines").replaceChildren(linesOf("").length ? "Strategy:" : "", ...keys(""));
    box.querySelector("#panes").replaceChildren(...Object.values(perGroup((group, name) => {
      const area = element("div", { className: "chart", role: "img", ariaLabel: `The strategy's chart ${group}` });
      area.dataset.of = name;
      return element("div", {}, element("div", { className: "legend" }, "Strategy:", ...keys(group)), area);
    })));
    rebuild();
  }

  function render() {
    frame = 0;
    if (!run?.time.length || !(width = pane(main).clientWidth)) return;
    const [from, to] = visible(), size = Math.ceil((to - from) / Math.max(1, (width - gutter) / candleWidth));
    bars = [];
    for (let a = from, b; a < to; a = b) bars.push(merge(a, b = Math.min(to, a + size - (a + run.dropped) % size)));
    markSize = bars.filter(bar => bar.orders.length).length > bars.length / 3 && size > 1 ? 3.5 : 5.5;
    mostVolume = Math.max(...bars.map(bar => bar.volume));
    plots ??= {
      ...!portfolio && { price: plot("price", { series: [["price"], ...strokes("")], range: priceRange, log, draw: [volumes, candles, levelLines, marks] }) },
      ...perGroup((group, name) => plot(name, { series: strokes(group), range: lineRange, dated: false, axis: { space: 24, values: (u, splits) => splits.map(compact) } })),
      equity: plot("equity", { series: [["hold"], ["equity"]], log, range: (u, low, high) => padded(low, high) }),
      drawdown: plot("drawdown", { series: [["fall", { fill: () => color("band"), width: 1 }]], range: (u, low) => [1.08 * low || -1, 0], axis: { values: labels(" %"), space: 24 } }),
    };
    const shown = v => log && v <= 0 ? null : v;
    const line = flat(), hold = run.hold, data = {
      price: [bar => line ? bar.close : null, ...valuesOf("").map(of => bar => shown(of(bar)))],
      ...perGroup(valuesOf),
      equity: [bar => hold ? shown(+hold.capital + hold.qty * (bar.close - hold.entry)) : null, bar => bar.ticked ? shown(bar.equity) : null],
      drawdown: [bar => bar.ticked ? -bar.drawdown : null],
    };
    for (const [name, u] of Object.entries(plots)) u.batch(() => {
      u.setSize({ width, height: pane(name).clientHeight || 100 });
      u.setData([bars.map((bar, i) => i), ...data[name].map(of => bars.map(of))]);
    });
    if (needed > gutter) { gutter = needed; return render(); } // It never shrinks, so the charts stay put.
    const merged = size * run.width;
    box.querySelector("#span").textContent = `${moment(run.time[from])} to ${moment(run.time[to - 1])} ${local ? localZone : "UTC"}` + (merged > 1 && !portfolio ? `, ${merged} merged into each candle` : "");
    for (const b of box.querySelectorAll("button")) b.disabled = !zoom && !["in", "log"].includes(b.dataset.do);
    if (reading >= 0) read(Math.min(reading, bars.length - 1));
  }
  // later renders with the next frame, and so not while nobody sees the page.
  const later = () => { frame ||= requestAnimationFrame(render); };

  // read shows the values of a candle, with a cursor through all plots. -1 hides them.
  function read(i) {
    const bar = plots && bars[reading = i], x = bar ? plots[main].valToPos(i, "x") : -10;
    for (const u of Object.values(plots ?? {})) u.setCursor({ left: x, top: bar ? 1 : -10 }, false);
    if (tip.hidden = !bar) return;
    const first = run.tick[bar.a], last = (run.tick[bar.b] ?? run.last + 1) - 1;
    const rows = [
      [moment(run.time[bar.a]), portfolio || !first ? "" : first >= last ? `tick ${first}` : `ticks ${first} to ${last}`],
      ...(portfolio ? [run.hold && ["holding", money(bar.close, run.units)]] : bar.high === bar.low ? [["price", price(bar.close)]] : ["open", "high", "low", "close"].map(k => [k, price(bar[k])])),
      bar.volume && ["volume", coins(bar.volume)], bar.stop && ["stop", price(bar.stop)], bar.takeProfit && ["take-profit", price(bar.takeProfit)],
      ...run.lines.map(l => l.values[bar.b - 1] !== null && [`strategy: ${l.name}`, amount(l.values[bar.b - 1])]),
      bar.ticked && ["equity", money(bar.equity, run.units)], bar.ticked && ["drawdown", bar.drawdown.toFixed(2) + " %"], bar.quarantine && ["quarantine", run.meanings[bar.quarantine]],
      bar.paused && ["loss limit", "reached, so no buys"], bar.blocked && ["buy", "wanted, but blocked"],
      ...bar.orders.slice(0, 4).map(o => [filled(o), o.reason]),
      bar.orders.length > 4 && [`and ${bar.orders.length - 4} more orders`, "zoom in"],
    ].filter(Boolean).flat();
    if (tip.textContent !== rows.join("")) tip.replaceChildren(...rows.map(text => Object.assign(document.createElement("span"), { textContent: text })));
    const left = pane(main).offsetLeft + x, room = tip.offsetWidth + 16;
    tip.style.left = Math.max(4, left + room > box.clientWidth ? left - room : left + 14) + "px";
    tip.style.top = tipTop + "px";
  }

  for (const b of box.querySelectorAll("button")) b.addEventListener("click", actions[b.dataset.do]);
  pane(main).addEventListener("blur", () => read(-1));
  pane(main).addEventListener("keydown", e => {
    const at = reading < 0 ? bars.length : reading, to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: bars.length }[e.key];
    const action = actions[{ "+": "in", "=": "in", "-": "out", PageUp: "left", PageDown: "right", Escape: "all" }[e.key]];
    if (!plots || e.ctrlKey || e.metaKey || (to === undefined && !action)) return;
    e.preventDefault();
    tipTop = pane(main).offsetTop;
    read(action ? -1 : Math.max(0, Math.min(bars.length - 1, to)));
    action?.();
  });
  new ResizeObserver(later).observe(box);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", later);

  return {
    // show takes the next chart. It keeps the zoom, and follows the newest column if that is visible.
    // It begins with the last columns, and again whenever their number changes.
    show(next, columns = Infinity) {
      for (const sums of [next.tick, next.time]) for (let c = 1; c < sums.length; c++) sums[c] += sums[c - 1];
      if (local) next.time = next.time.map(wallClock);
      next.step = (next.time.at(-1) - next.time[0]) / (next.time.length - 1) / next.width;
      next.ordersAt = new Map();
      for (const o of next.orders) next.ordersAt.set(o.column, [...next.ordersAt.get(o.column) ?? [], o]);
      const end = next.dropped + next.time.length;
      if (columns !== latest || !zoom && run.time.length <= columns) zoom = [end - columns, end];
      else if (zoom && next.width !== run.width) zoom = null;
      else if (zoom && visible()[1] === run.time.length) zoom = [end - zoom[1] + zoom[0], end];
      if (zoom && (zoom[0] < next.dropped || zoom[1] > end)) zoom = null;
      run = next;
      latest = columns;
      if (!portfolio) nameLines();
      nameCurrency(run.units);
      const has = { hold: run.hold, burn: run.orders.some(o => o.side === "burn") };
      for (const e of box.querySelectorAll("[data-if]")) e.hidden = !(e.dataset.if in has ? has[e.dataset.if] : run[e.dataset.if].some(Boolean));
      later();
    },
    // focus zooms to a period in Unix milliseconds, with some candles around it.
    focus(begin, end) {
      const [a, b] = [begin, end].map(ms => run.time.findLastIndex(t => t <= ms)), margin = Math.max(20, (b - a) / 2);
      setZoom(a - margin, b + margin);
    },
  };
}
