namespace OrleansMl.Contracts.Models;

/// <summary>A record of one change to a model alias, which was set, moved or removed.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AliasChange")]
public sealed record AliasChange
{
    /// <summary>The alias.</summary>
    [Id(0)]
    public required string Alias { get; init; }

    /// <summary>The version that the alias previously pointed to.</summary>
    [Id(1)]
    public int? From { get; init; }

    /// <summary>The version that the alias was moved to; null if the alias was removed.</summary>
    [Id(2)]
    public int? To { get; init; }

    /// <summary>When the alias was moved.</summary>
    [Id(3)]
    public DateTimeOffset At { get; init; }

    /// <summary>The reason for the move.</summary>
    [Id(4)]
    public string Reason { get; init; } = "";

    /// <summary>The caller who moved the alias.</summary>
    [Id(5)]
    public string By { get; init; } = "";
}
