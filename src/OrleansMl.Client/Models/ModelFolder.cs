using OrleansMl.Contracts;

namespace OrleansMl.Client.Models;

/// <summary>The files that an import needs from a Hugging Face model folder, by their paths in it.</summary>
/// <param name="Graph">The ONNX file, followed by its external weights.</param>
/// <param name="Configuration">The files that describe the preprocessing.</param>
internal sealed record ModelFolder(IReadOnlyList<string> Graph, IReadOnlyList<string> Configuration)
{
    private static readonly string[] UsualGraphs = ["onnx/model.onnx", "model.onnx"];

    public static bool IsConfiguration(string name) =>
        name
            is "added_tokens.json"
                or "chat_template.jinja"
                or "config.json"
                or "config_sentence_transformers.json"
                or "modules.json"
                or "preprocessor_config.json"
                or "sentence_bert_config.json"
                or "special_tokens_map.json"
                or "tokenizer.json"
                or "tokenizer_config.json"
                or "vocab.txt"
        || name.EndsWith("_Pooling/config.json", StringComparison.Ordinal);

    /// <summary>Selects the files from a folder on disk.</summary>
    public static ModelFolder Read(string folder, string? onnxFile)
    {
        var files = Directory.EnumerateFiles(
            folder,
            "*",
            new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 }
        );
        return Select(
            folder,
            [
                .. files.Select(file =>
                    Path.GetRelativePath(folder, file).Replace(Path.DirectorySeparatorChar, '/')
                ),
            ],
            onnxFile
        );
    }

    /// <exception cref="InvalidInputException">The folder has no ONNX file, or several and none is chosen.</exception>
    public static ModelFolder Select(string source, IReadOnlyList<string> names, string? onnxFile)
    {
        var graphs = names
            .Where(name => name.EndsWith(".onnx", StringComparison.OrdinalIgnoreCase))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (graphs.Count == 0)
        {
            var weights = names.FirstOrDefault(name =>
                Path.GetExtension(name) is ".safetensors" or ".bin"
            );
            throw new InvalidInputException(
                $"{source} has no ONNX file{(weights is null ? "" : $", only weights without a graph ({weights})")}. Convert the model with 'optimum-cli export onnx --model {source.Replace(HuggingFaceHub.Scheme, "", StringComparison.Ordinal)} FOLDER' (pip install \"optimum-onnx[onnxruntime]\"), and import FOLDER."
            );
        }

        var graph = onnxFile
            ?? (graphs is [var only] ? only : Array.Find(UsualGraphs, graphs.Contains));
        if (graph is null || !graphs.Contains(graph))
            throw new InvalidInputException(
                $"{source} has no {graph ?? "model.onnx"}. Choose one of its ONNX files with --onnx-file: {string.Join(", ", graphs.Take(20))}."
            );

        // Some repositories keep the tokenizer only next to the graph.
        var inner = names.Where(name =>
            IsConfiguration(Path.GetFileName(name))
            && Path.GetDirectoryName(name) == Path.GetDirectoryName(graph)
        );
        return new(
            [
                graph,
                .. names
                    .Except(graphs)
                    .Where(name => name.StartsWith(graph, StringComparison.Ordinal)),
            ],
            [.. names.Where(IsConfiguration).Concat(inner).DistinctBy(PartOf)]
        );
    }

    /// <summary>Returns the name under which a configuration file is uploaded.</summary>
    public static string PartOf(string name) =>
        IsConfiguration(name) ? name : Path.GetFileName(name);
}
