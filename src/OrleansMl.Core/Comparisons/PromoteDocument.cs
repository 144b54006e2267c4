using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Comparisons;

/// <summary>A request to assign an alias to a version if it meets the promotion requirements.</summary>
public sealed record PromoteDocument : EvaluateDocument
{
    /// <summary>The alias to assign.</summary>
    [Key("The alias to assign to the version.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public string Alias { get; init; } = "champion";

    /// <summary>The comparison result required for promotion; null for the version's default.</summary>
    [Key(
        "The comparison result required for promotion. If set to 'better', the version must be significantly better overall and on every slice. If set to 'no_regression', it must not be clearly worse, overall or on any slice. If set to 'any', no comparison is required.",
        Unset = "no_regression for an update with 'rows: new', otherwise better"
    )]
    [Words("better", "no_regression", "any")]
    public PromotionRequirement? If { get; init; }

    /// <summary>Promotion rules; null if there are none.</summary>
    [Key(
        "Conditions on the version's training metrics, warnings and report, such as 'warnings.target_leakage == 0' or 'robustness.pgd_accuracy >= 0.5'. If a condition needs a report that does not exist yet, the report is computed first. The version must meet all of these conditions, and must also pass the comparison set by the 'if' key.",
        Unset = "none"
    )]
    [Form(typeof(PromotionRulesRule))]
    public IReadOnlyList<string>? When { get; init; }

    /// <summary>Whether the alias may only move to a newer, compatible version.</summary>
    [Key(
        "Move the alias only to a newer version that is compatible with existing callers. This setting also skips the model report if the candidate is more than three versions behind the latest. Any promotion condition that needs the skipped report fails."
    )]
    public bool ForwardOnly { get; init; }

    /// <summary>Whether no person decided on this promotion.</summary>
    [Key(
        "Do not promote while a person's rollback has suspended automatic promotions. Set it in scripts that run unattended. A flow's steps and 'forward_only' imply it."
    )]
    public bool Automatic { get; init; }

    /// <summary>The version that the caller saw at the alias; null if the caller does not say.</summary>
    [Key(
        "Fail with a conflict unless the alias still points to this version. 0 means that the alias must not exist.",
        Unset = "any version"
    )]
    [Range(0, int.MaxValue)]
    public int? Expected { get; init; }

    /// <summary>The latency budget.</summary>
    [Key(
        "Upper limit on the p99 latency of single-row requests, in milliseconds.",
        Unset = "no limit"
    )]
    [Range(0.001, 60_000)]
    public double? LatencyP99Ms { get; init; }

    /// <summary>The optional canary rollout.</summary>
    [Key(
        "Shift traffic to the version gradually, and roll back to the previous version if the new one performs worse.",
        Unset = "the new version gets the alias immediately"
    )]
    public CanaryKeys? Canary { get; init; }

    /// <inheritdoc/>
    public override IEnumerable<ResourceUse> GetUses() =>
        base.GetUses().Prepend(ResourceUse.Change(ResourceKind.Model, Model));

    /// <inheritdoc/>
    public override IEnumerable<ResourceUse> GetImplicitUses(IReadOnlyList<string> inputs) =>
        If is PromotionRequirement.Any ? [] : base.GetImplicitUses(inputs);
}
