using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Comparing;

/// <summary>The ask to give a version an alias, if it deserves it.</summary>
public sealed record PromoteDocument : EvaluateDocument
{
    /// <summary>The alias.</summary>
    [Key("The alias that it is to have.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string Alias { get; init; } = "champion";

    /// <summary>How much better it must be.</summary>
    [Key(
        "Better by more than the noise on all rows and on every slice; better on all and on no slice worse; or not compared at all."
    )]
    [Words("better", "not_worse", "any")]
    public PromotionDemand If { get; init; }

    /// <summary>Promotion rules; null if there are none.</summary>
    [Key(
        "Rules over the metrics and warnings of the version's training, such as warnings.target_leakage == 0. All must hold, in addition to 'if'.",
        Unset = "none"
    )]
    [Form(typeof(PromotionRulesRule))]
    public IReadOnlyList<string>? When { get; init; }

    /// <summary>The latency budget.</summary>
    [Key("Milliseconds that 99 of 100 calls of one row must stay below.", Unset = "no bound")]
    [Range(0.001, 60_000)]
    public double? LatencyP99Ms { get; init; }

    /// <summary>Whether it takes over step by step.</summary>
    [Key(
        "Give it a growing share of the calls first, and all back to the one before when it does worse.",
        Unset = "the alias moves at once"
    )]
    public CanaryKeys? Canary { get; init; }
}
