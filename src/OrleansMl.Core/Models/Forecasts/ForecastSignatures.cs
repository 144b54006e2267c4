using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Models.Forecasts;

/// <summary>A forecast's signature as its callers see it.</summary>
internal sealed class ForecastSignatures : ISignatureRules
{
    public bool AppliesTo(ModelSignature signature) => signature.Horizon is not null;

    // The last input is the history.
    public ModelSignature ForCallers(ModelSignature signature) =>
        signature with
        {
            Inputs = [.. signature.Inputs.SkipLast(1)],
        };

    public string? FindChange(ModelSignature served, ModelSignature next)
    {
        if (next.Horizon is null)
            return "is not a forecast";
        if (
            served.TimeStep is { } before
            && next.TimeStep is { } after
            && before != after
            && !CorrectsCount(before, after)
        )
            return $"forecasts steps of {after} instead of {before}";
        return next.Horizon < served.Horizon
            ? $"has the horizon {next.Horizon} instead of {served.Horizon}"
            : null;
    }

    /// <summary>A stored version may count 202412, 202413. A version that reads those integers as months takes the same rows.</summary>
    private static bool CorrectsCount(string before, string after) =>
        before.All(char.IsAsciiDigit) && !after.All(char.IsAsciiDigit);
}
