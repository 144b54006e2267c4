using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Which versions a job refers to. A document's spec lacks them, because they are not resolved yet.</summary>
internal sealed record JobReferences(bool HasModel, bool HasDataset, bool HasCompared)
{
    public static JobReferences Of(FederatedSpec spec) =>
        new(
            spec.Model is not { Start: null, Config: null, Features: null }
                || spec.Statistics is null,
            spec.Evaluation?.Dataset is not null,
            spec.Evaluation?.CompareWith is not null
        );
}
