using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>Persistent state of a dataset version.</summary>
[GenerateSerializer]
[Alias("oml.DatasetVersionState")]
internal sealed record DatasetVersionState
{
    [Id(0)]
    public DatasetManifest? Manifest { get; init; }
}
