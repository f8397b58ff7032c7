
// These are the parts that the pages of an agent and of an account share.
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
function state(level, text, todo) {
  change("state", [level, text], e => {
    const [, lead, rest] = text.match(/^(.*?(?:\.(?= )|(?= \()|$))(.*)$/s); // the explanation is set smaller
    e.className = level;
    e.replaceChildren(group("span", lead, make("small", rest)));
  });
  write("todo", todo);
}
function fact(f) {
  const value = make("dd", f.value, { "+": "up", "-": "down" }[f.value[0]]);
  if (f.small) value.append(make("small", f.small));
  return group("div", make("dt", f.name), value);
}
// A bar repeats its text, so a screen reader skips it.
function bar(b) {
  const part = (percent, of) => { const e = make("i", "", of); e.style.width = `${percent}%`; return e; };
  const track = Object.assign(group("div", part(b.lost, "lost"), part(b.reserved, "reserved")), { className: "track", ariaHidden: "true" });
  return group("div", make("span", b.text), track);
}
function showMoney(m) {
  for (const id of ["equity", "old", "risk", "riskNote", "gap", "warning"]) write(id, m[id]);
  change("figures", m.facts, (e, all) => e.replaceChildren(...all.map(fact)));
  change("bars", m.bars ?? [], (e, all) => e.replaceChildren(...all.map(bar)));
}
function trades(e, table) {
  e.hidden = !table;
  if (!table) return;
  const pnl = table.rows[0].indexOf("PnL"); // it comes second, where a phone shows it without scrolling
  const row = (name, cells) => group("tr", ...[cells[0], cells[pnl], ...cells.filter((_, i) => i && i !== pnl)].map(text => make(name, text)));
  e.querySelector("p").textContent = (table.warnings || []).join(". ");
  e.querySelector("thead").replaceChildren(row("th", table.rows[0]));
  e.querySelector("tbody").replaceChildren(...table.rows.slice(1).map(cells => row("td", cells)));
}

// follow shows the header of each event from url(), and passes it to show. It returns a function that
// opens the stream again. A browser does that by itself after most errors, but not after all.
function follow(url, show) {
  let source, silence, documentID;
  let heard;
  const lost = () => state("bad", `No connection. ${heard ? `What you see is from ${heard.toUTCString().slice(5, 22)} UTC.` : ""}`, "Check that the daemon runs, and your network.");
  function take(now) {
    if (documentID && documentID !== now.document) return location.reload(); // the daemon was upgraded
    documentID = now.document;
    document.title = `${now.name} – ${now.state}`;
    write("name", now.name);
    heard = new Date();
    at("real").hidden = !now.realMoney;
    at("controls").hidden = !now.controls;
    state(now.level, now.state, now.todo);
    showMoney(now.money);
    change("others", now.others ?? [], (e, all) => e.replaceChildren(...all.map(text => make("p", text))));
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
