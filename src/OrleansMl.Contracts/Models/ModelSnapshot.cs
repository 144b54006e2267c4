using System.Text.Json.Serialization;
using OrleansMl.Contracts.Effects;
using static System.FormattableString;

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

    /// <summary>
    /// The number of the latest version that can be served. The value is 0 if no version can be served (see <see cref="StoredVersions"/>).
    /// </summary>
    [Id(1)]
    public required int LatestVersion { get; init; }

    /// <summary>The version number that each alias points to.</summary>
    [Id(2)]
    public required IReadOnlyDictionary<string, int> Aliases { get; init; }

    /// <summary>The model's most recent alias changes, newest first. At most 1,000 changes are kept.</summary>
    [Id(3)]
    public IReadOnlyList<AliasChange> History { get; init; } = [];

    /// <summary>When the model's first version was registered.</summary>
    [Id(4)]
    public DateTimeOffset CreatedAt { get; init; }

    /// <summary>Whether the model's versions are pipelines that combine other models.</summary>
    [Id(5)]
    public bool IsPipeline { get; init; }

    /// <summary>
    /// The newest version whose inputs and outputs are compatible with existing callers. Set only if a later version breaks that
    /// compatibility. In a traffic policy, <c>latest</c> resolves to the newest compatible version.
    /// </summary>
    [Id(6)]
    public int? Shared { get; init; }

    /// <summary>The classes that an application has trained the model with; null if there are none.</summary>
    [Id(210)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowClasses? RowClasses { get; init; }

    /// <summary>The rules for approving the model's versions.</summary>
    [Id(7)]
    public ReviewRules Review { get; init; } = new();

    /// <summary>The proposals to give a version the alias <c>champion</c>, newest first, with one entry per version. At most 100 proposals are kept.</summary>
    [Id(8)]
    public IReadOnlyList<VersionProposal> Proposals { get; init; } = [];

    /// <summary>
    /// The versions that MLflow clients registered without an ONNX file. Each entry gives the model's format, such as <c>sklearn</c>.
    /// These versions are stored but cannot be served. Null if there are none.
    /// </summary>
    [Id(9)]
    public IReadOnlyDictionary<int, string>? StoredVersions { get; init; }

    /// <summary>The numbers of deleted versions, or null if no version was deleted. Version numbers are never reused.</summary>
    [Id(10)]
    public IReadOnlyList<int>? DeletedVersions { get; init; }

    /// <summary>The rollbacks by people that have suspended automatic promotions, at most one per alias; null if there are none.</summary>
    [Id(250)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AliasChange>? Suspensions { get; init; }

    /// <summary>In the HTTP response to an alias move or an approval, how it affects the model's dependents; null if none is affected.</summary>
    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChangeEffect>? Effects { get; init; }

    /// <summary>Returns the number that the next version will get.</summary>
    public int NextVersion() =>
        (StoredVersions?.Keys ?? []).Concat(DeletedVersions ?? []).Append(LatestVersion).Max() + 1;

    /// <summary>Lists the versions in ascending order, whether or not they can be served.</summary>
    public IEnumerable<int> Versions() => Enumerable.Range(1, NextVersion() - 1).Where(HasVersion);

    /// <summary>Checks whether a version exists, whether or not it can be served.</summary>
    public bool HasVersion(int version) =>
        IsServable(version) || StoredVersions?.ContainsKey(version) == true;

    /// <summary>Checks whether a version exists and can be served.</summary>
    public bool IsServable(int version) =>
        version >= 1
        && version <= LatestVersion
        && StoredVersions?.ContainsKey(version) != true
        && DeletedVersions?.Contains(version) != true;

    /// <summary>Returns a message that explains why a version cannot be served. Pass 0 for the latest version.</summary>
    public string ExplainNotServable(int version)
    {
        if (version == 0 && LatestVersion == 0)
            version = Versions().LastOrDefault();
        if (StoredVersions?.GetValueOrDefault(version) is { } format)
            return Invariant(
                $"Model version {Name}@{version} cannot be served: only ONNX is served, and its format is '{format}'. MLflow's client can still load it. To serve it, convert it in Python: orleansml.deploy(model, \"{Name}\", sample)."
            );

        return DeletedVersions?.Contains(version) == true
            ? Invariant($"Model version {Name}@{version} was deleted.")
            : Invariant(
                $"Model version {Name}@{version} was not found; the latest is {LatestVersion}."
            );
    }

    /// <summary>Returns the review stage of a version.</summary>
    public VersionStage StageOf(int version) =>
        Aliases.GetValueOrDefault(Champion) == version ? VersionStage.Production
        : Proposals.Any(proposal => proposal.Version == version && proposal.IsApproved != false)
        && !WasChampion(version)
            ? VersionStage.Candidate
        : WasChampion(version) ? VersionStage.Retired
        : VersionStage.Experiment;

    /// <summary>
    /// Checks whether a version may receive the alias <c>champion</c>, or requests through a traffic policy. If the model requires approval,
    /// only approved versions, the champion and former champions may.
    /// </summary>
    public bool MayServe(int version) =>
        !Review.IsRequired
        || Aliases.GetValueOrDefault(Champion) == version
        || WasChampion(version)
        || Proposals.Any(proposal => proposal.Version == version && proposal.IsApproved == true);

    private bool WasChampion(int version) =>
        History.Any(change => change.Alias == Champion && change.To == version);
}
