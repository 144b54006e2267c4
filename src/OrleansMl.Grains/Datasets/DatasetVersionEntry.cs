using System.Collections.ObjectModel;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>The summary of a version in its dataset's state. The full manifest is stored in a separate grain.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetVersionEntry")]
internal sealed record DatasetVersionEntry
{
    private const int MaxSourceLength = 500;

    [Id(0)]
    public required int Version { get; init; }

    [Id(1)]
    public required long Rows { get; init; }

    [Id(2)]
    public required long Bytes { get; init; }

    [Id(3)]
    public required int Columns { get; init; }

    [Id(4)]
    public required IReadOnlyDictionary<string, long> Splits { get; init; }

    [Id(5)]
    public required string Source { get; init; }

    [Id(6)]
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>Null if the version was never validated.</summary>
    [Id(7)]
    public DatasetVerdict? Verdict { get; init; }

    public static DatasetVersionEntry Of(DatasetManifest manifest, DatasetVerdict? verdict) =>
        new()
        {
            Version = manifest.Id.Version,
            Rows = manifest.Rows,
            Bytes = manifest.Bytes,
            Columns = manifest.Schema.Count,
            Splits = manifest.Statistics.ToDictionary(split => split.Split, split => split.Rows),
            Source = manifest.Source[..Math.Min(manifest.Source.Length, MaxSourceLength)],
            CreatedAt = manifest.CreatedAt,
            Verdict = verdict,
        };

    public static DatasetVersionEntry WithoutSummary(int version, DatasetVerdict? verdict) =>
        new()
        {
            Version = version,
            Rows = 0,
            Bytes = 0,
            Columns = 0,
            Splits = ReadOnlyDictionary<string, long>.Empty,
            Source = "",
            CreatedAt = default,
            Verdict = verdict,
        };

    /// <summary>Returns whether more than the number and the verdict is set. That always holds for the last and the newest unblocked version.</summary>
    public bool HasSummary() => Columns > 0;
}
