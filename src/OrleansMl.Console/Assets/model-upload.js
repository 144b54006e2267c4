"use strict";

// Chooses the parts of a model's upload by the same rules as `oml model import`.
(() => {
    const configurationNames = [
        "added_tokens.json", "config.json", "config_sentence_transformers.json", "modules.json", "preprocessor_config.json",
        "sentence_bert_config.json", "special_tokens_map.json", "tokenizer.json", "tokenizer_config.json", "vocab.txt",
        "chat_template.jinja",
    ];
    const isConfiguration = (path) => configurationNames.includes(path) || path.endsWith("_Pooling/config.json");
    const nameOf = (path) => path.slice(path.lastIndexOf("/") + 1);
    const folderOf = (path) => path.slice(0, path.lastIndexOf("/") + 1);

    function chooseGraph(graphs, wanted) {
        if (graphs.length === 0)
            throw new Error("The folder has no ONNX file. Convert the model with 'optimum-cli export onnx', and choose the resulting folder.");

        const graph = wanted || (graphs.length === 1 ? graphs[0] : ["onnx/model.onnx", "model.onnx"].find((path) => graphs.includes(path)));
        if (!graphs.includes(graph))
            throw new Error(`The folder has no ${graph ?? "model.onnx"}. Name one of its ONNX files under More options: ${graphs.slice(0, 20).join(", ")}.`);
        return graph;
    }

    function addFolder(body, files, wanted) {
        const byPath = new Map(files.map((file) => [file.webkitRelativePath.split("/").slice(1).join("/"), file]));
        const paths = [...byPath.keys()].sort();
        const graphs = paths.filter((path) => /\.onnx$/i.test(path));
        const graph = chooseGraph(graphs, wanted);
        for (const path of paths.filter(isConfiguration)) body.append(path, byPath.get(path));

        // Some repositories keep the tokenizer only next to the graph.
        for (const path of paths.filter((each) => folderOf(each) === folderOf(graph))) {
            if (isConfiguration(nameOf(path)) && !body.has(nameOf(path))) body.append(nameOf(path), byPath.get(path));
        }
        for (const path of [graph, ...paths.filter((each) => each.startsWith(graph) && !graphs.includes(each))])
            body.append("file", byPath.get(path), nameOf(path));
    }

    window.buildUpload = (form) => {
        const filesOf = (name) => [...form.elements.namedItem(name).files];
        const body = new FormData();
        const [preprocessing] = filesOf("preprocessing");
        if (preprocessing) body.append("preprocessing", preprocessing);
        if (filesOf("folder").length > 0) addFolder(body, filesOf("folder"), form.elements.namedItem("onnx-file").value.trim());
        for (const file of filesOf("files")) body.append(preprocessing && isConfiguration(file.name) ? file.name : "file", file);
        return body;
    };
})();
