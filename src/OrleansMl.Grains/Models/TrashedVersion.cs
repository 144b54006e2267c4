using OrleansMl.Contracts.Models;

namespace OrleansMl.Grains.Models;

/// <summary>What the model's state held about a version before it was moved to the trash.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrashedVersion")]
internal sealed record TrashedVersion
{
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The format of a version that is only stored; null if it can be served.</summary>
    [Id(1)]
    public string? Format { get; init; }

    [Id(2)]
    public IReadOnlyList<string> Aliases { get; init; } = [];

    [Id(3)]
    public VersionProposal? Proposal { get; init; }

    [Id(4)]
    public bool IsPipeline { get; init; }

    /// <summary>Whether the version was compatible with requests that name no version.</summary>
    [Id(5)]
    public bool WasCompatible { get; init; }

    [Id(6)]
    public bool ChampionFollows { get; init; }

    /// <summary>The model's next version number at the deletion.</summary>
    [Id(7)]
    public int NextVersion { get; init; }
}
