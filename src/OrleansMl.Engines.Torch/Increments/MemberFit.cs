using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>One fit of a single model, or of a member of an ensemble.</summary>
internal sealed record MemberFit(IFittedModel Model)
{
    /// <summary>The model that does not favor recent rows; null if the fit has no such part.</summary>
    public IFittedModel? LongRun { get; init; }

    /// <summary>What the next update continues from.</summary>
    public IEnumerable<SafetensorsTensor> Carried { get; init; } = [];
}
