using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Core.Connections;

public sealed record SourceRequest(
    ResolvedConnection Connection,
    DatasetSource Source,
    DatasetImportOptions Options
)
{
    /// <summary>The <see cref="SourcePosition.State"/> of the last sync; empty to read everything.</summary>
    public ReadOnlyMemory<byte> Position { get; init; }

    /// <summary>The version that the rows are appended to; null if they replace the dataset's rows.</summary>
    public DatasetManifest? Parent { get; init; }

    /// <summary>Finds the versions that synced rows without recording their sources.</summary>
    public Func<
        CancellationToken,
        Task<IReadOnlyCollection<int>>
    > FindSyncedVersionsAsync { get; init; } = _ => Task.FromResult<IReadOnlyCollection<int>>([]);
}
