"use strict";
// MLflow's client prints links such as /#/experiments/1/runs/ID. Only the browser sees their fragment.
(() => {
    const [, experiment, run] = /^#\/experiments\/(\d+)(?:\/runs\/([\w-]+))?/.exec(location.hash) ?? [];
    if (experiment)
        location.replace(new URL(run ? `experiments/runs/${run}` : `experiments/by-id/${experiment}`, document.baseURI));
})();
