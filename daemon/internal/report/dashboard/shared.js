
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

// keepFocus calls draw. If that takes the focused element away, the verdict gets the focus: the next button could be another request's.
function keepFocus(draw) {
  const focused = document.activeElement;
  draw();
  if (focused !== document.body && (focused.disabled || !focused.checkVisibility())) at("verdict").focus({ preventScroll: true });
}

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
  if (!r) return delete shown.choices;
  for (const id of ["terms", "reason"]) write(id, r[id]);
  // Another request can take this one's place just before a tap, so a new one can't be answered at once.
  change("choices", [r.url, r.id, r.approved], () => {
    at("approve").disabled = at("deny").disabled = true;
    clearTimeout(arming);
    arming = setTimeout(() => { at("approve").disabled = r.approved; at("deny").disabled = false; }, 1500);
  });
}
for (const action of ["approve", "deny"]) control.on(action, { about: () => openRequest });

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
  if (!e.firstChild) { // The box that scrolls is made once, so it keeps the focus and its place.
    const box = Object.assign(make("div", "", "scroll"), { tabIndex: 0, role: "group", ariaLabel: "Latest trades" });
    e.append(group("h2", "Latest trades ", make("small", "after fees")), make("div", ""), box);
  }
  const [, above, rows] = e.children;
  const notes = [...others ?? [], ...table.warnings ?? []].map(text => make("p", text));
  above.replaceChildren(...table.rows || notes.length ? notes : [make("p", "No trade has been closed yet.")]);
  rows.hidden = !table.rows;
  rows.replaceChildren(group("table", group("thead", group("tr", ...head)), group("tbody", ...(table.rows ?? []).map(row))));
}

// navigation links the portfolio's page, which is at the relative URL base, and the page of each market.
function navigation(base, agents) {
  const links = agents.map(a => [a.market.split("/")[0], base + a.url]);
  change("nav", [["Overview", base], ...links], (e, all) => e.replaceChildren(...all.map(([text, href]) => {
    const link = Object.assign(make("a", text), { href });
    if (link.pathname === location.pathname) link.ariaCurrent = "page";
    return link;
  })));
  agents.forEach((a, i) => { at("nav").children[i + 1].className = `icon ${a.level}`; }); // in place, so a link keeps the focus
  const current = at("nav").querySelector("[aria-current]"); // On a phone, it may lie beyond the edge.
  change("current", links, () => { if (current) at("nav").scrollLeft = current.offsetLeft - innerWidth / 2; });
}

const zoneQuery = `zone=${encodeURIComponent(Intl.DateTimeFormat().resolvedOptions().timeZone)}`;
// clock names the zone as the daemon does, unless that name is not of this time: summer time may have begun since.
function clock(ms, parts) {
  const format = { hour: "2-digit", minute: "2-digit", timeZone: localZone === "UTC" ? "UTC" : undefined, ...parts };
  const sameOffset = zoneOffset(ms) === zoneOffset(Date.now());
  return new Date(ms).toLocaleString("en-GB", sameOffset ? format : { ...format, timeZoneName: "short" }) + (sameOffset ? ` ${localZone}` : "");
}
const dayAndClock = ms => clock(ms, { day: "numeric", month: "short" });

// follow shows the header of each event from url(), and passes it to show. It calls confirmed whenever the daemon
// has answered, and forget once it does not. It returns a function that asks again at once.
// A response has one event and ends, so an error after an event is normal, and the browser reconnects by itself.
function follow(url, { show, confirmed, forget }) {
  let source, silence, documentID, latest;
  let heard, connected = false;
  // lost takes the command that prints a new link, if the daemon has refused the token.
  function lost(removed, command) {
    connected = false;
    const v = command ? { level: "idle", headline: "Locked", action: "Run this command, and open the secret link that it prints", command }
      : removed ? { level: "idle", headline: "This market was removed", action: "The daemon no longer runs this agent" }
      : { level: "bad", headline: "No connection", action: "Check that the daemon runs, and your network" };
    document.title = `${v.headline} – ${at("name").textContent}`;
    document.body.classList.add("lost");
    keepFocus(() => {
      verdict({ ...v, text: heard && `What you see is from ${dayAndClock(heard)}.` });
      if (removed || command) at("controls").hidden = true;
      forget(removed);
    });
  }
  function take(now) {
    if (documentID && documentID !== now.document) return location.reload(); // the daemon was upgraded
    documentID = now.document;
    localZone = now.zone;
    document.title = `${now.name} – ${now.headline}`;
    document.body.classList.remove("lost");
    for (const id of ["name", "subtitle"]) write(id, now[id]);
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
    const own = source = new EventSource(control.withToken(url()));
    let answered = false, text;
    const hear = seconds => { clearTimeout(silence); silence = setTimeout(() => { if (own.readyState !== EventSource.CLOSED) lost(); listen(); }, seconds * 1000); };
    function answer(e) {
      answered = true;
      hear(15);
      text = e.data || text;
      if (e.data || !connected) keepFocus(() => take(latest = JSON.parse(text)));
      heard = Date.now();
      write("updated", `Updated ${clock(heard, { second: "2-digit" })}`);
      control.see(latest);
      connected = true;
      confirmed?.(latest);
    }
    for (const name of ["message", "unchanged"]) own.addEventListener(name, answer);
    own.onerror = async () => {
      if (answered) return answered = false;
      if (own.readyState !== EventSource.CLOSED) return lost();
      // The browser has given up after an HTTP error, and does not tell which.
      const response = await fetch(own.url, { signal: AbortSignal.timeout(5000) }).catch(() => null);
      const refusal = response?.status === 401 ? await response.text().catch(() => "") : "";
      if (source !== own) return;
      lost(response?.status === 404, refusal.trim().split("\n").pop());
      hear(2);
    };
    hear(15);
  }
  for (const event of ["hashchange", "storage"]) addEventListener(event, listen); // There may be a new token.
  listen();
  return listen;
}
