using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A file of rows to open.</summary>
public sealed record TableRequest
{
    /// <summary>The file.</summary>
    public required DatasetSourceFile File { get; init; }

    /// <summary><c>csv</c>, <c>parquet</c>, …; null: by the file's first bytes.</summary>
    public string? Format { get; init; }

    /// <summary>What the caller decides about the file's form.</summary>
    public TableOptions Options { get; init; } = new();

    /// <summary>The missing-value words of an earlier import, which apply in addition to those in <see cref="Options"/>.</summary>
    public TableOptions? Inherited { get; init; }

    /// <summary>The columns of the model's training data, whose units are compared with the file's; empty if they are unknown.</summary>
    public IReadOnlyList<DatasetColumn> TrainingColumns { get; init; } = [];

    /// <summary>Names that the file's columns may have, as a model's signature knows them: they tell the line of names from a row.</summary>
    public IReadOnlyList<string> ExpectedNames { get; init; } = [];
}
