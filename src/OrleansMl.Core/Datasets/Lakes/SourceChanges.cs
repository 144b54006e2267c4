using OrleansMl.Contracts.Datasets.Shards;

namespace OrleansMl.Core.Datasets.Lakes;

/// <summary>Says which of a dataset's rows a sync can keep without comparing them with the files that it read (ADR 0050).</summary>
public sealed record SourceChanges
{
    /// <summary>The source of all rows that were synced before sources were recorded.</summary>
    public const string Unrecorded = "unrecorded";

    /// <summary>The versions that synced rows without recording their sources. Other rows without a source were appended by hand.</summary>
    public required IReadOnlyCollection<int> UnrecordedVersions { get; init; }

    /// <summary>The new names of the sources whose files were compacted, if the table declares their rows unchanged.</summary>
    public IReadOnlyDictionary<string, string> Renamed { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The sources whose files are all unchanged, by their new names; null if that holds for every source.</summary>
    public IReadOnlySet<string>? Intact { get; init; }

    /// <summary>Returns a run's source after the renaming; null if its rows were not synced.</summary>
    public string? SourceOf(RowRun run)
    {
        ArgumentNullException.ThrowIfNull(run);
        var source = run.Source
            ?? (UnrecordedVersions.Contains(run.GetImportVersion()) ? Unrecorded : null);
        return source is null ? null : Renamed.GetValueOrDefault(source, source);
    }

    /// <summary>Returns whether a run's rows stay only if the files that were read have them.</summary>
    public bool IsStale(RowRun run) =>
        Intact is not null && SourceOf(run) is { } source && !Intact.Contains(source);
}
