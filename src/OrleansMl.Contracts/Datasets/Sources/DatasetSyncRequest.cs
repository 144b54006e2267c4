namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>A request to append the new rows of a source to a dataset. The first sync creates the dataset.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetSyncRequest")]
public sealed record DatasetSyncRequest
{
    /// <summary>The source; null uses that of the last sync.</summary>
    [Id(0)]
    public DatasetSource? Source { get; init; }

    /// <summary>Column types, splits and the handling of personal data. Options that are not set keep their values from the last sync.</summary>
    [Id(1)]
    public DatasetImportOptions? Options { get; init; }

    /// <summary>Whether to read the entire source and replace the dataset's rows. Required to change the source.</summary>
    [Id(2)]
    public bool Full { get; init; }
}
