using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Serving.Pipelines;

namespace OrleansMl.Core.Federated.Measurements;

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
            || document.CompareWith is not { } reference
        )
            return null;

        var model = evaluation.CompareWith?.Name ?? spec.Model.RegisterAs;
        return reference.Model == model && !IsFixed(reference) ? reference : null;
    }

    /// <summary>Checks whether a job compares with the alias that it promotes its versions to.</summary>
    public static bool IsPromotedBy(FederatedDocument document)
    {
        var spec = document.Resolve(start: null, dataset: null, submittedBy: "");
        return spec.Promotion is { } promotion
            && document.CompareWith
                == new ModelStepReference(spec.Model.RegisterAs, promotion.Alias);
    }

    // Following 'latest' would compare with the job's own rejected versions.
    private static bool IsFixed(ModelStepReference reference) =>
        reference.Reference == Latest
        || (reference.Reference.Length > 0 && reference.Reference.All(char.IsAsciiDigit));
}
