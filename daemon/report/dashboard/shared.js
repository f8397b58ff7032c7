
// These are the parts that the pages of an agent and of a portfolio share.
const at = id => document.getElementById(id);
const make = (name, text, of = "") => Object.assign(document.createElement(name), { textContent: text, className: of });
const group = (name, ...parts) => { const e = make(name, ""); e.append(...parts); return e; };
const shown = {};

// change calls draw only if the data is new, so that nothing moves below a reader.
function change(id, data, draw) {
  const text = JSON.stringify(data);
  if (shown[id] === text) return;
  shown[id] = text;
  draw(at(id), data);
}
// list fills a list. A section whose list is empty is hidden.
const list = (id, data, row) => change(id, data || [], (e, all) => {
  e.replaceChildren(...all.map(row));
  e.closest("section")?.toggleAttribute("hidden", !all.length);
});
const write = (id, text) => change(id, text ?? "", (e, text) => { e.textContent = text; });
const classed = (of, e) => Object.assign(e, { className: of });
const signed = (name, text) => make(name, text, { "+": "up", "-": "down" }[text[0]]);

function verdict(v) {
  at("verdict").className = v.level;
  write("state", v.headline);
  change("request", v.request ?? null, request); // The buttons appear only below the terms of their buy.
  for (const id of ["action", "text", "command"]) write(id, v[id]);
}

let openRequest, arming;
function request(e, r) {
  e.hidden = !r;
  openRequest = r;
  if (!r) return;
  write("reason", r.reason);
  // Another request can take this one's place just before a tap, so a new one can't be approved at once.
  at("approve").disabled = true;
  clearTimeout(arming);
  arming = setTimeout(() => { at("approve").disabled = r.approved; }, 1500);
}
for (const action of ["approve", "deny"]) {
  control.on(action, () => control.send(openRequest.url, action, openRequest.id));
}

const fact = f => group("div", group("dt", f.name, " ", make("small", f.small)), signed("dd", f.value));

// A track repeats the text of its bar, so a screen reader skips it.
function track(b) {
  const part = (of, percent) => {
    const e = make("i", "", of);
    e.style.width = `${percent}%`;
    e.hidden = !percent;
    return e;
  };
  const parts = group("div", part("risk", b.atRisk), part("used", b.used));
  return Object.assign(parts, { className: `track ${b.level}`, ariaHidden: "true" });
}

function bar(b) {
  return classed(`limit ${b.level}`, group("div", make("h3", b.name), make("p", b.text), track(b)));
}

function showMoney(m) {
  for (const id of ["equity", "currency", "note", "noBars", "atRisk", "warning"]) write(id, m[id]);
  change("figures", m.facts, (e, all) => e.replaceChildren(...all.map(fact)));
  change("bars", m.bars ?? [], (e, all) => e.replaceChildren(...all.map(bar)));
}

function trades(e, [table, others, zone]) {
  const head = ["Market", `Sold (${zone})`, "Entry", "Exit", "Sold by", "Result"].map(text => make("th", text));
  const row = t => group("tr", ...[t.market, t.sold, t.entry, t.exit].map(text => make("td", text)),
    group("td", t.by, make("small", t.note)), signed("td", t.result));
  const rows = group("div", group("table", group("thead", group("tr", ...head)), group("tbody", ...(table.rows ?? []).map(row))));
  Object.assign(rows, { className: "scroll", tabIndex: 0, role: "group", ariaLabel: "Latest trades" });
  const notes = [...others ?? [], ...table.warnings ?? []].map(text => make("p", text));
  e.replaceChildren(group("h2", "Latest trades ", make("small", "after fees")), ...notes);
  if (table.rows || !notes.length) e.append(table.rows ? rows : make("p", "No trade has been closed yet."));
}

// navigation links the portfolio's page, which is at the relative URL base, and the page of each market.
function navigation(base, agents) {
  const links = agents.map(a => [a.market.split("/")[0], base + a.url, `icon ${a.level}`]);
  change("nav", [["Overview", base], ...links], (e, all) => e.replaceChildren(...all.map(([text, href, of]) => {
    const link = Object.assign(make("a", text, of), { href });
    if (link.pathname === location.pathname) link.ariaCurrent = "page";
    return link;
  })));
}

const zoneQuery = `zone=${encodeURIComponent(Intl.DateTimeFormat().resolvedOptions().timeZone)}`;
const clock = (ms, parts) => new Date(ms).toLocaleString("en-GB", { hour: "2-digit", minute: "2-digit", timeZoneName: "short", ...parts });
const dayAndClock = ms => clock(ms, { day: "numeric", month: "short" });

// follow shows the header of each event from url(), and passes it to show. It returns a function that
// opens the stream again. A browser does that by itself after most errors, but not after all.
function follow(url, show) {
  let source, silence, documentID;
  let heard;
  const lost = () => verdict({
    level: "bad", headline: "No connection", action: "Check that the daemon runs, and your network",
    text: heard && `What you see is from ${dayAndClock(heard)}.`,
  });
  function take(now) {
    if (documentID && documentID !== now.document) return location.reload(); // the daemon was upgraded
    documentID = now.document;
    document.title = `${now.name} – ${now.headline}`;
    for (const id of ["name", "subtitle"]) write(id, now[id]);
    heard = Date.now();
    write("updated", `Updated ${clock(heard, { second: "2-digit" })}`);
    write("mode", /live/i.test(now.mode) && !now.realMoney ? "Demo" : now.mode);
    write("real", now.realMoney ? "real money" : "no real money");
    at("mode").parentNode.hidden = !now.mode;
    document.querySelector(".top").classList.toggle("live", now.realMoney);
    for (const id of ["controls", "choices"]) at(id).hidden = !now.controls;
    verdict(now);
    showMoney(now.money);
    change("trades", [now.trades, now.others, now.zone], trades);
    show(now);
  }
  function listen() {
    source?.close();
    source = new EventSource(url());
    const hear = seconds => { clearTimeout(silence); silence = setTimeout(() => { lost(); listen(); }, seconds * 1000); };
    source.onmessage = e => { hear(30); take(JSON.parse(e.data)); };
    source.onerror = () => { lost(); hear(source.readyState === EventSource.CLOSED ? 2 : 10); };
    hear(30);
  }
  listen();
  return listen;
}
