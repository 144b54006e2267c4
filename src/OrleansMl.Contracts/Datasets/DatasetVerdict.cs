namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// The decision to block or accept a dataset version. A blocked version stays in storage. It is skipped when you append rows or ask for the
/// latest version.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetVerdict")]
public sealed record DatasetVerdict
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>Whether the version is blocked.</summary>
    [Id(1)]
    public required bool IsBlocked { get; init; }

    /// <summary>The anomalies that validation found. Blocking anomalies are listed before warnings.</summary>
    [Id(2)]
    public IReadOnlyList<DataAnomaly> Anomalies { get; init; } = [];

    /// <summary>The reason given for overriding the validation result.</summary>
    [Id(3)]
    public string Reason { get; init; } = "";

    /// <summary>The caller who blocked or unblocked the version manually; empty if the verdict came from validation.</summary>
    [Id(4)]
    public string By { get; init; } = "";

    /// <summary>When the decision was made.</summary>
    [Id(5)]
    public DateTimeOffset At { get; init; }

    /// <summary>A note that says which columns could not be checked for drift, and why. The note is null if no columns were skipped.</summary>
    [Id(6)]
    public string? Note { get; init; }
}
