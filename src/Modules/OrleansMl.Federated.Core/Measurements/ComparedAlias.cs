using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Models;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Finds the alias that a job's evaluations compare with.</summary>
public static class ComparedAlias
{
    private const string Latest = "latest";

    /// <summary>
    /// Returns null if the job compares with a fixed version, or with none. The definition's text decides, because the spec
    /// has only the version that the alias had at submission.
    /// </summary>
    public static ModelStepReference? Of(FederatedSpec spec)
    {
        if (
            spec.Evaluation is not { OnDevices: true } evaluation
            || !FederatedDocument.TryParse(spec.Config, out var document, out _)
        )
            return null;
        if (document.CompareWith is not { } reference)
        {
            var alias = TestsChampion(spec) ? null : spec.Promotion?.Alias;
            return ComparesByDefault(spec, document)
                ? new(spec.Model.RegisterAs, alias ?? PromotionPolicy.ChampionAlias)
                : null;
        }

        var model = evaluation.CompareWith?.Name ?? spec.Model.RegisterAs;
        return reference.Model == model && !IsFixed(reference) ? reference : null;
    }

    /// <summary>Checks whether a job may promote a version although devices cannot score the one that it replaces.</summary>
    public static bool IsOptional(FederatedSpec spec) =>
        FederatedDocument.Parse(spec.Config).CompareWith is null
        && !TableFeatures.Grows(spec.Model)
        && !TestsChampion(spec);

    /// <summary>Checks whether a promotion rule names a score of the champion.</summary>
    public static bool TestsChampion(FederatedSpec spec) =>
        PromotionPolicy.Parse(spec.Promotion?.When ?? []).Any(rule => rule.TestsChampion);

    /// <summary>Checks whether a job compares with the alias that it promotes its versions to.</summary>
    public static bool IsPromotedBy(FederatedDocument document)
    {
        var spec = document.Resolve(start: null, dataset: null, submittedBy: "");
        return spec.Promotion is { } promotion
            && document.CompareWith
                == new ModelStepReference(spec.Model.RegisterAs, promotion.Alias);
    }

    // Devices have no personal weights for another version.
    private static bool ComparesByDefault(FederatedSpec spec, FederatedDocument document) =>
        spec is { Evaluation.HeldOut: not null, Stop.Rounds: > 0, Model.Personal.Count: 0 }
        && (
            document.Start?.Model == spec.Model.RegisterAs
            || TableFeatures.Grows(spec.Model)
            || TestsChampion(spec)
        );

    // Following 'latest' would compare with the job's own rejected versions.
    private static bool IsFixed(ModelStepReference reference) =>
        reference.Reference == Latest
        || (reference.Reference.Length > 0 && reference.Reference.All(char.IsAsciiDigit));
}
