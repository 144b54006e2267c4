using System.Text.Json.Serialization;
using OrleansMl.Contracts.Effects;

namespace OrleansMl.Contracts.Models;

/// <summary>The decision on whether to promote a version to an alias.</summary>
public sealed record PromotedVersion
{
    /// <summary>The version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The alias.</summary>
    public required string Alias { get; init; }

    /// <summary>Whether the alias now points to the version.</summary>
    public required bool IsPromoted { get; init; }

    /// <summary>The reason for the promotion decision, including the metrics on which the decision is based.</summary>
    public required string Reason
    {
        get;
        init
        {
            field = value;
            // A copy with another reason must not keep the summary of the old one.
            Summary = null;
        }
    }

    /// <summary>The reason without the metrics, for a reader who sees them in a table; null if there is no shorter form.</summary>
    public string? Summary { get; init; }

    /// <summary>Whether the version already had the alias, so that nothing changed.</summary>
    public bool HadAlias { get; init; }

    /// <summary>The setting of the serving policy that the promotion's canary replaced: <c>split</c>, <c>bandit</c> or null.</summary>
    public string? RemovedSetting { get; init; }

    /// <summary>The comparison with the version that previously had the alias; null if no comparison was made.</summary>
    public ModelComparison? Comparison { get; init; }

    /// <summary>
    /// Whether promotion was denied because of the version's scores. The scores would be the same on a retry, so an identical promotion
    /// task can reuse this decision.
    /// </summary>
    public bool IsLasting { get; init; }

    /// <summary>The warnings of a version that passed <c>no_regression</c>, including those of its comparison; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>How the promotion affects the model's dependents; null if none is affected.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChangeEffect>? Effects { get; init; }
}
