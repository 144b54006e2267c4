using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets.Queries;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Datasets;

/// <summary>A request to import files as a dataset's next version. It declares no keys, so only silos can submit one, with files that the caller may read.</summary>
public sealed record ImportSpec : IUsesResources
{
    public required string Dataset { get; init; }

    public required IReadOnlyList<ImportFile> Files { get; init; }

    public required DatasetImportOptions Options { get; init; }

    /// <summary>Replaces the files. A sync without it reads the dataset's last source.</summary>
    public DatasetSource? Source { get; init; }

    public SyncMode? Sync { get; init; }

    /// <summary>
    /// The encoding of the files that are not UTF-8, unless <see cref="TableOptions.Encoding"/> names that of all files. If it is null, an
    /// append takes its parent's.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DatasetEncoding { get; init; }

    /// <exception cref="Contracts.InvalidInputException">The request is malformed.</exception>
    public static ImportSpec ForSource(
        string dataset,
        DatasetSource source,
        DatasetImportOptions? options
    ) =>
        SourceChecks.Check(
            new()
            {
                Dataset = dataset,
                Files = [],
                Source = source,
                Options = options ?? new(),
            }
        );

    /// <exception cref="Contracts.InvalidInputException">The request is malformed.</exception>
    public static ImportSpec ForSync(string dataset, DatasetSyncRequest request) =>
        SourceChecks.Check(
            new()
            {
                Dataset = dataset,
                Files = [],
                Source = request.Source,
                Options = request.Options ?? new(),
                Sync = request.Full ? SyncMode.Full : SyncMode.Incremental,
            }
        );

    public bool ReadsSource() => Source is not null || Sync is not null;

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() => [ResourceUse.Store(ResourceKind.Dataset, Dataset)];
}
