namespace OrleansMl.Contracts.Models;

/// <summary>The current state of a model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ModelSnapshot")]
public sealed record ModelSnapshot
{
    private const string Champion = "champion";

    /// <summary>The model's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The latest version.</summary>
    [Id(1)]
    public required int LatestVersion { get; init; }

    /// <summary>The version of each alias.</summary>
    [Id(2)]
    public required IReadOnlyDictionary<string, int> Aliases { get; init; }

    /// <summary>Moves of aliases, newest first, at most the last 1,000.</summary>
    [Id(3)]
    public IReadOnlyList<AliasChange> History { get; init; } = [];

    /// <summary>When its first version was registered.</summary>
    [Id(4)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>Whether its versions are pipelines of other models.</summary>
    [Id(5)]
    public bool IsPipeline { get; init; }

    /// <summary>The newest version that serves requests without a version, if that is not the latest version. It is the meaning of <c>latest</c> in a traffic section. Null means the latest version.</summary>
    [Id(6)]
    public int? Shared { get; init; }

    /// <summary>The rules for approving the model's versions.</summary>
    [Id(7)]
    public ReviewRules Review { get; init; } = new();

    /// <summary>Versions that were proposed, one entry each, newest first; at most the last 100.</summary>
    [Id(8)]
    public IReadOnlyList<VersionProposal> Proposals { get; init; } = [];

    /// <summary>Returns the review stage of a version.</summary>
    public VersionStage StageOf(int version) =>
        Aliases.GetValueOrDefault(Champion) == version ? VersionStage.Production
        : Proposals.Any(proposal => proposal.Version == version && proposal.IsApproved != false)
        && !WasChampion(version)
            ? VersionStage.Candidate
        : WasChampion(version) ? VersionStage.Retired
        : VersionStage.Experiment;

    /// <summary>Checks whether a version may receive the alias <c>champion</c>: it was approved or has had the alias before.</summary>
    public bool MayServe(int version) =>
        !Review.IsRequired
        || WasChampion(version)
        || Proposals.Any(proposal => proposal.Version == version && proposal.IsApproved == true);

    private bool WasChampion(int version) =>
        History.Any(change => change.Alias == Champion && change.To == version);
}
