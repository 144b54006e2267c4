"use strict";

// The copy buttons of code blocks. The listener is on the document, because live pages replace their elements.
document.addEventListener("click", async (event) => {
    const button = event.target.closest("[data-copy]");
    if (!button)
        return;

    const code = button.parentElement.querySelector("code");
    try {
        await navigator.clipboard.writeText(code.textContent);
        button.textContent = "Copied";
    } catch {
        // Browsers offer the clipboard only over HTTPS and on loopback.
        getSelection().selectAllChildren(code);
        button.textContent = document.execCommand("copy") ? "Copied" : "Selected";
    }
    setTimeout(() => (button.textContent = "Copy"), 2000);
});
