using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>One fit of a single model, or of a member of an ensemble.</summary>
internal sealed record MemberFit(IFittedModel Model)
{
    /// <summary>The model without its correction for recent rows; null if it has none.</summary>
    public IFittedModel? Stable { get; init; }

    /// <summary>What the next update continues from.</summary>
    public IEnumerable<SafetensorsTensor> Carried { get; init; } = [];
}
