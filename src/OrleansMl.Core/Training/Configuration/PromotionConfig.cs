using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>The conditions for moving an alias to the registered version.</summary>
public sealed record PromotionConfig
{
    /// <summary>The alias.</summary>
    [Key("The alias to move to the new version if the promotion rules pass.")]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public string Alias { get; init; } = "champion";

    /// <summary>Rules, all of which must hold.</summary>
    [Key(
        "Rules that test the new version's metrics and warnings, such as 'warnings.target_leakage == 0'. The version is promoted only if all rules pass."
    )]
    [Count(1, 20)]
    [Text(
        "a rule of 1 to 1000 characters such as 'accuracy >= 0.9 and accuracy >= champion.accuracy'",
        1_000
    )]
    public required IReadOnlyList<string> When { get; init; }

    /// <summary>The required comparison.</summary>
    [Key(
        "The comparison that the version must pass besides the rules. With 'no_regression', it must not be clearly worse than the version that it replaces. With 'any', the rules decide alone."
    )]
    [Words("no_regression", "any")]
    public string If { get; init; } = "no_regression";

    /// <summary>Checks whether a training configuration has turned the comparison off.</summary>
    public static bool SkipsComparison(string yaml) =>
        StoredConfigs.Find(yaml)?.Promotion?.If is "any";
}
