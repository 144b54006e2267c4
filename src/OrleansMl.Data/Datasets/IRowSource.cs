using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets;

/// <summary>Rows of one format, streamed from files.</summary>
internal interface IRowSource : IDisposable
{
    /// <summary>The columns; Nullable says whether the format can leave a value out, not whether a row does.</summary>
    IReadOnlyList<DatasetColumn> Schema { get; }

    /// <summary>Whether the source names its test rows, so that the policy only trains and validates the rest.</summary>
    bool GivesTest { get; }

    /// <summary>Bytes of the sources, as they lie on disk.</summary>
    long BytesTotal { get; }

    /// <summary>Bytes of them read so far.</summary>
    long BytesRead { get; }

    /// <summary>What was decided about the files, a sentence an entry, for people; whole when all rows are read.</summary>
    IReadOnlyList<string> Reading => [];

    /// <summary>The same as options, with which files that are appended later are read alike; null where a format leaves nothing to decide.</summary>
    TableOptions? Form => null;

    /// <summary>The encoding and separator of a text file; null for other formats.</summary>
    TableOptions? Layout => null;

    /// <summary>The value of <see cref="DatasetShard.Units"/> for these rows.</summary>
    IReadOnlyDictionary<string, string>? Units => null;

    /// <summary>All rows, once, a bounded batch at a time.</summary>
    /// <exception cref="Contracts.InvalidInputException">The source is malformed.</exception>
    IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken);
}
