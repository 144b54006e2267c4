using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A file of rows to open.</summary>
public sealed record TableRequest
{
    public required DatasetSourceFile File { get; init; }

    /// <summary><c>csv</c>, <c>parquet</c>, …; null to detect from the leading bytes.</summary>
    public string? Format { get; init; }

    /// <summary>The caller's parsing options.</summary>
    public TableOptions Options { get; init; } = new();

    /// <summary>The options of an earlier import, which apply in addition to <see cref="Options"/>.</summary>
    public TableOptions? Inherited { get; init; }

    /// <summary>The columns of the model's training data, into whose units the file's numbers are converted; empty if they are unknown.</summary>
    public IReadOnlyList<DatasetColumn> TrainingColumns { get; init; } = [];

    /// <summary>The categories that the model knows, by column; empty for a column whose categories it does not list.</summary>
    public ILookup<string, string>? Categories { get; init; }

    /// <summary>Whether every record is a row, even if all its values are missing. Lines that are still skipped are listed in the reading notes.</summary>
    public bool KeepsAllRows { get; init; }

    /// <summary>Whether strings keep their spelling. Otherwise they are normalized as in the import of a text file (<see cref="Normalization.PlainText"/>).</summary>
    public bool IsVerbatim { get; init; }

    /// <summary>Whether unquoted strings keep their surrounding spaces, because a tokenizer reads them.</summary>
    public bool KeepsSpaces { get; init; }

    /// <summary>Candidate column names from a model's signature, used to detect the header row.</summary>
    public IReadOnlyList<string> ExpectedNames { get; init; } = [];

    /// <summary>The columns from which the model reads image files. If there are any, the file may be a ZIP archive of images.</summary>
    public IReadOnlyList<string> ImageColumns { get; init; } = [];
}
