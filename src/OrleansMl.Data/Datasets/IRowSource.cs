using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>Rows of one format, streamed from files.</summary>
internal interface IRowSource : IDisposable
{
    /// <summary>The columns; Nullable says whether the format can leave a value out, not whether a row does.</summary>
    IReadOnlyList<DatasetColumn> Schema { get; }

    /// <summary>Whether the source identifies its test rows, so that the policy splits only the rest into training and validation.</summary>
    bool ProvidesTestSplit { get; }

    /// <summary>The size of the source files on disk.</summary>
    long BytesTotal { get; }

    long BytesRead { get; }

    /// <summary>One-sentence notes for the user on how the files were interpreted. Complete once all rows are read.</summary>
    IReadOnlyList<string> Reading => [];

    /// <inheritdoc cref="Core.Datasets.DatasetImportResult.SkippedColumns"/>
    IReadOnlyCollection<string> SkippedColumns => [];

    /// <summary>The detected format as options, so that appended files are read the same way; null if the format needs no detection.</summary>
    TableOptions? Form => null;

    /// <summary>The encoding and separator of a text file; null for other formats.</summary>
    TableOptions? Layout => null;

    /// <summary>The decisions that affect values but that the schema does not show; null if the files cannot be read in parts.</summary>
    string? Decisions => null;

    /// <summary>Streams all rows once, in bounded batches.</summary>
    /// <exception cref="Contracts.InvalidInputException">The source is malformed.</exception>
    IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken);
}
