using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Models.Forecasts;

/// <summary>A forecast's signature as its callers see it.</summary>
public static class ForecastSignatures
{
    /// <summary>Removes the input that the cluster computes for a forecast, whose name and width vary between versions. Other signatures stay.</summary>
    public static ModelSignature WithoutHistory(ModelSignature signature) =>
        signature.Horizon is null
            ? signature
            : signature with
            {
                Inputs = [.. signature.Inputs.SkipLast(1)],
            };

    /// <summary>Describes why a newer forecast would reject times that the served one accepts; otherwise null.</summary>
    public static string? FindChange(ModelSignature served, ModelSignature next)
    {
        if (served.Horizon is null)
            return null;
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
