"use strict";
// Blazor reports a lost connection, but a rejected one (a revoked key, an unavailable or full silo) only causes an
// unhandled promise rejection. The page would silently stop updating.
addEventListener("unhandledrejection", (event) => {
    if (event.reason?.errorType === "FailedToNegotiateWithServerError")
        document.getElementById("blazor-error-ui").style.display = "block";
});

// A restarted silo does not know the page's circuit, so the page must reload. Blazor only does this automatically
// for pages without a custom reconnect dialog.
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
