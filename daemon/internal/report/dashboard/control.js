
// control keeps the token of the link from taud run or taud dashboard, for all pages of this origin, and sends
// the requests of the buttons. The class "unlocked" of the body shows that there is a token.
const control = (() => {
  let store = {};
  try { store = localStorage; } catch { /* storage is disabled, so the token lasts for this page */ }
  let agents = [], shownRequest, results = []; // each agent has a url, a market and a standing
  const byID = id => document.getElementById(id);
  function adopt() {
    const given = new URLSearchParams(location.hash.slice(1)).get("token");
    if (given) {
      store.taudToken = given;
      history.replaceState(null, "", location.pathname + location.search);
    }
    document.body.classList.toggle("unlocked", !!store.taudToken);
    showResults(results.filter(r => !r.locked || r.token === store.taudToken));
  }
  for (const event of ["hashchange", "storage"]) addEventListener(event, adopt);
  adopt();

  // send posts a body to the page at the relative URL base, and calls each with every response: a line of JSON.
  async function send(base, body, each) {
    const token = store.taudToken;
    const response = await fetch(`${base}control?${zoneQuery}`, {
      method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(45000),
      headers: { Authorization: `Bearer ${token}`, "Taud-Nonce": crypto.getRandomValues(new Uint32Array(4)).join("-") },
    });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = "", part; !(part = await reader.read()).done;) {
      const lines = (rest + part.value).split("\n");
      rest = lines.pop();
      for (const line of lines) each({ url: base, locked: response.status === 401, token, ...JSON.parse(line) });
    }
  }

  function showResults(next) {
    if (next.length === results.length && next.every((r, i) => r === results[i])) return;
    results = next;
    byID("result").replaceChildren(...results.map(r => r.element));
  }
  // A result stays while its agent stands as the button left it. The page can take this long to show that.
  const settling = 3000;
  function holds(r) {
    const agent = agents.find(a => a.url === r.url);
    if (!agent || r.locked || !r.at) return !!agent;
    const standing = JSON.stringify([agent.standing, r.id && shownRequest]);
    if (Date.now() - r.at < settling) return !!(r.standing = standing);
    if (r.done && !r.id && agent.standing.state === "Running") return false; // it was resumed meanwhile
    return standing === (r.standing ??= standing);
  }
  // press sends a body to the agent of a request, or else to all of this page, and shows each response as it arrives.
  async function press(body, request) {
    const waiting = agents.filter(a => !request || a.url === request.url)
      .map(({ url, market }) => ({ url, market, id: request?.id, element: make("p", `${market}: Waiting for the agent…`) }));
    showResults(waiting);
    function show(response) {
      const r = Object.assign(waiting.find(r => r.url === response.url) ?? { element: make("p", "") }, response, { at: Date.now() });
      r.element.className = r.done ? "" : "failed";
      r.element.replaceChildren(make("b", `${r.market}, ${clock(r.at, { second: "2-digit" })}: `), r.text.replace(/^./, c => c.toUpperCase()));
    }
    await send(request?.url ?? "", { ...body, id: request?.id }, show).catch(() => { /* the next line reports it */ });
    for (const { url } of waiting.filter(r => !r.at)) show({ url, text: "The agent did not respond, so the result is unknown. Check taud status." });
  }
  // on makes a button send its action: to the agent of the request that about returns, or else to all. question may ask first.
  // Only a sale with endsHalt overrules a halt.
  function on(action, { question, about, endsHalt } = {}) {
    const button = byID(action);
    button.addEventListener("click", async () => {
      if (button.ariaBusy || question && !confirm(question())) return;
      button.ariaBusy = "true";
      await press({ action, endsHalt }, about?.());
      byID("result").scrollIntoView({ block: "nearest" });
      button.ariaBusy = null;
    });
  }
  // see takes the contents that the daemon has just confirmed.
  function see(now) {
    agents = now.agents ?? [{ url: "", market: now.name, standing: now.standing }];
    shownRequest = now.request?.id;
    showResults(results.filter(holds));
  }
  // withToken adds the token to a URL that has a query. An EventSource can't send it as a header.
  const withToken = url => store.taudToken ? `${url}&token=${encodeURIComponent(store.taudToken)}` : url;
  return { on, see, withToken };
})();
