using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Models;

/// <summary>An uploaded ONNX model, and the facts that its file may lack.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelImportRequest")]
public sealed record ModelImportRequest
{
    /// <summary>The ONNX file, followed by its external weight files. <c>ImportOnnxAsync</c> sets them.</summary>
    [Id(0)]
    public IReadOnlyList<UploadedFile> Files { get; init; } = [];

    /// <summary>An idempotency key. Repeating an import with the same key returns the same version.</summary>
    [Id(1)]
    public string? CommandId { get; init; }

    /// <summary>The names of the classes, in the order of the model's scores.</summary>
    [Id(2)]
    public IReadOnlyList<string> ClassLabels { get; init; } = [];

    /// <summary><c>classification</c>, <c>binary</c> or <c>regression</c>. Default: detected from the graph and the labels.</summary>
    [Id(3)]
    public string? Task { get; init; }

    /// <summary>The columns that make up the input of a model that takes one matrix.</summary>
    [Id(4)]
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The inputs that accept missing values, or <c>all</c>.</summary>
    [Id(5)]
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>The column that the model predicts.</summary>
    [Id(6)]
    public string? Target { get; init; }

    /// <summary>The positive class of a model with two classes.</summary>
    [Id(7)]
    public string? PositiveClass { get; init; }
}
