
// The report's chart is gzipped JSON in URL-safe base64. A trade's button zooms to that trade.
(async () => {
  for (const table of document.querySelectorAll("table.stack")) {
    const names = [...table.tHead.rows[0].cells].map(th => th.textContent);
    for (const row of table.tBodies[0].rows) [...row.cells].forEach((td, i) => td.dataset.column = names[i]);
  }
  const box = document.getElementById("charts"), view = charts(box);
  const bytes = Uint8Array.from(atob(box.dataset.chart.replaceAll("-", "+").replaceAll("_", "/")), c => c.charCodeAt(0));
  view.show(await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"))).json());
  document.getElementById("trades")?.addEventListener("click", e => {
    const trade = e.target.closest("tr[data-from]");
    if (!trade || !getSelection().isCollapsed) return;
    view.focus(+trade.dataset.from, +trade.dataset.to);
    box.scrollIntoView();
  });
})();
