using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>The keys under <c>promotion</c>.</summary>
internal sealed record PromotionContent
{
    [Key("The alias to move.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string Alias { get; init; } = "champion";

    [Key("Conditions on a version's scores, all of which must hold.")]
    [Count(0, 32)]
    [Text("a condition such as 'accuracy >= 0.85'", 1_000)]
    public required IReadOnlyList<string> When { get; init; }

    [Key(
        "The comparison that the version must pass besides the rules. With 'no_regression', it must not be clearly worse than the version that it replaces; if the job continues a federated version and devices score both, it must be evidently better. With 'any', the rules decide alone."
    )]
    [Words("no_regression", "any")]
    public string If { get; init; } = "no_regression";
}
