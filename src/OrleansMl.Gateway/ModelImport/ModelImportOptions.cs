using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Caller-supplied metadata for an imported ONNX file.</summary>
/// <param name="CommandId">The idempotency key, which keeps a retry from registering a second version.</param>
/// <param name="Labels">The class labels in index order. If empty, any labels in the graph are used.</param>
/// <param name="Task">The prediction task. With <c>unknown</c>, it is inferred from the graph if possible.</param>
/// <param name="Source">Where the file came from.</param>
/// <param name="Missing">Inputs that may have missing values, in addition to those the file declares. <c>all</c> selects every input that supports them.</param>
/// <param name="By">The caller.</param>
internal sealed record ModelImportOptions(
    string CommandId,
    IReadOnlyList<string> Labels,
    string Task,
    string Source,
    IReadOnlyList<string> Missing,
    string By
)
{
    /// <summary>The table columns that fill the model's inputs, in the model's order; may be empty.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The column with the true values of what the model predicts.</summary>
    public string? Target { get; init; }

    /// <summary>The positive class of a model with two classes; null if it is not named.</summary>
    public string? PositiveClass { get; init; }

    /// <summary>The dataset version that the model was trained on. The caller's right to read it has been checked.</summary>
    public DatasetVersionId? Dataset { get; init; }
}
