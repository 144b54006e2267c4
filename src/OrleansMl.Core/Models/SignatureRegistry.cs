using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models.Forecasts;

namespace OrleansMl.Core.Models;

/// <summary>Lists the tasks' <see cref="ISignatureRules"/>. They are not part of the descriptors, because training depends on this folder.</summary>
public static class SignatureRegistry
{
    private static readonly ISignatureRules[] All = [new ForecastSignatures()];

    /// <inheritdoc cref="ISignatureRules.ForCallers"/>
    public static ModelSignature ForCallers(ModelSignature signature) =>
        Find(signature)?.ForCallers(signature) ?? signature;

    /// <summary>Returns whether the cluster computes an input. The graph needs it, although it is optional for callers.</summary>
    public static bool IsComputed(ModelSignature signature, TensorSignature input) =>
        Find(signature) is { } rules
        && rules.ForCallers(signature).Inputs.All(sent => sent.Name != input.Name);

    /// <inheritdoc cref="ISignatureRules.FindChange"/>
    public static string? FindChange(ModelSignature served, ModelSignature next) =>
        Find(served)?.FindChange(served, next);

    private static ISignatureRules? Find(ModelSignature signature) =>
        Array.Find(All, rules => rules.AppliesTo(signature));
}
