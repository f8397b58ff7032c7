
// control keeps the token of the link from taud run or taud dashboard, for all pages of this origin, and sends
// the requests of the buttons. The class "unlocked" of the body shows that there is a token.
const control = (() => {
  let store = {};
  try { store = localStorage; } catch { /* storage is disabled, so the token lasts for this page */ }
  function adopt() {
    const given = new URLSearchParams(location.hash.slice(1)).get("token");
    if (given) {
      store.taudToken = given;
      history.replaceState(null, "", location.pathname + location.search);
    }
    document.body.classList.toggle("unlocked", !!store.taudToken);
  }
  for (const event of ["hashchange", "storage"]) addEventListener(event, adopt);
  adopt();

  // send returns the response of the agent whose page is at the relative URL base.
  async function send(base, action, id) {
    try {
      const response = await fetch(`${base}control`, {
        method: "POST", referrerPolicy: "same-origin", body: JSON.stringify({ action, id }), signal: AbortSignal.timeout(45000),
        headers: { Authorization: `Bearer ${store.taudToken}`, "Taud-Nonce": crypto.getRandomValues(new Uint32Array(4)).join("-") },
      });
      if (response.status === 401) {
        delete store.taudToken;
        adopt();
      }
      return await response.json();
    } catch {
      return { done: false, text: "The agent did not respond, so the result is unknown. Check taud status." };
    }
  }
  // on makes a button run act, which returns a response, and shows that. question may ask first.
  function on(id, act, question) {
    const button = document.getElementById(id), result = document.getElementById("result");
    button.addEventListener("click", async () => {
      if (button.ariaBusy || question && !confirm(question())) return;
      button.ariaBusy = "true";
      Object.assign(result, { className: "", textContent: "Waiting for the agent…" });
      const response = await act();
      Object.assign(result, { className: response.done ? "" : "failed", textContent: response.text });
      result.scrollIntoView({ block: "nearest" });
      button.ariaBusy = null;
    });
  }
  return { send, on };
})();
