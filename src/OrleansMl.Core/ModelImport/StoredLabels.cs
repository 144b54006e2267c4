using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.ModelImport;

/// <summary>Keeps a pretrained classifier's class names in its ONNX file, so that they survive an export and another import.</summary>
public static class StoredLabels
{
    private const string Key = "orleansml.labels";

    /// <summary>Returns the names in a file, in index order; empty if it has none.</summary>
    /// <exception cref="InvalidInputException">The metadata is malformed.</exception>
    public static IReadOnlyList<string> Read(Stream onnx)
    {
        ArgumentNullException.ThrowIfNull(onnx);
        if (Find(onnx, Key) is not { } json)
            return [];

        // A fine-tuned graph keeps its source's metadata, but may have other classes.
        return Find(onnx, PlanFile.Key) is null
            ?
            [
                .. ConfigValue
                    .Parse($"The metadata '{Key}'", json)
                    .Items()
                    .Select(name => name.Text()!),
            ]
            : [];
    }

    internal static void Write(OnnxModel model, IReadOnlyList<string> labels) =>
        model.SetMetadata(Key, JsonSerializer.Serialize(labels));

    private static string? Find(Stream onnx, string key)
    {
        try
        {
            onnx.Position = 0;
            return OnnxMetadata.Find(onnx, key);
        }
        catch (InvalidDataException)
        {
            // The engine decides which files are valid.
            return null;
        }
    }
}
