using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Models;

/// <summary>What a task's signatures mean to callers, beyond their tensors.</summary>
internal interface ISignatureRules
{
    bool AppliesTo(ModelSignature signature);

    /// <summary>Removes the inputs that the cluster computes, whose names and widths may vary between versions.</summary>
    ModelSignature ForCallers(ModelSignature signature);

    /// <summary>Describes why a version of any task would reject requests that the served one accepts; otherwise null.</summary>
    string? FindChange(ModelSignature served, ModelSignature next);
}
