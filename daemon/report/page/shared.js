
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
const state = (level, text) => change("state", [level, text], e => { e.className = level; e.textContent = text; });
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
  const lost = () => state("bad", "No connection. What you see may be out of date.");
  function take(now) {
    if (documentID && documentID !== now.document) return location.reload(); // the daemon was upgraded
    documentID = now.document;
    document.title = `${now.name} – ${now.state}`;
    change("name", now.name, (e, name) => { e.textContent = name; });
    at("money").hidden = !now.realMoney;
    state(now.level, now.state);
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
