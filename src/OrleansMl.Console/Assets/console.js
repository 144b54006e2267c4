"use strict";
// Blazor reports a lost connection, but not one that is rejected before it begins (a revoked key, a silo that is gone
// or full): it only rejects a promise that nobody has. The page would stand still without a word.
addEventListener("unhandledrejection", (event) => {
    if (event.reason?.errorType === "FailedToNegotiateWithServerError")
        document.getElementById("blazor-error-ui").style.display = "block";
});

// A silo that has restarted is there but does not know the page's live part; only a new page has one. Blazor does this by itself
// where a page has no dialog of its own.
document.getElementById("components-reconnect-modal").addEventListener("components-reconnect-state-changed", (event) => {
    if (event.detail.state === "rejected")
        location.reload();
});

// The silo does not refresh a page that nobody can see.
window.reportVisibility = (view) => {
    const report = () => view.invokeMethodAsync("SetHidden", document.hidden).catch(() => {});
    document.addEventListener("visibilitychange", report);
    if (document.hidden)
        report();
};
