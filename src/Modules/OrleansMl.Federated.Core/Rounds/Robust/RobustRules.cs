using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Documents;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>Resolves rule names in a job's <c>aggregation</c> section.</summary>
public static class RobustRules
{
    /// <summary>The name of the plain mean, which is summed as updates arrive and needs no rule.</summary>
    public const string Mean = "mean";

    private const string Share = "share";
    private const string Byzantine = "byzantine";
    private const string Keep = "keep";

    internal static IReadOnlyList<string> Names =>
        Declarations.Of(typeof(AggregationParameters)).Words;

    /// <summary>Creates a job's rule, or returns null for the plain mean.</summary>
    /// <exception cref="InvalidInputException">The rule is unknown, or a parameter is missing or out of its range.</exception>
    public static IRobustRule? Create(AggregationSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return spec.Rule switch
        {
            Mean => null,
            Median.Name => new Median(),
            TrimmedMean.Name => new TrimmedMean(spec.Parameters.GetValueOrDefault(Share, 0.1)),
            Krum.Name => new Krum(ReadInteger(spec, Byzantine, 0)),
            Krum.SeveralName => Krum.CreateMultiKrum(
                ReadInteger(spec, Byzantine, 0),
                ReadInteger(spec, Keep, 1)
            ),
            Bulyan.Name => new Bulyan(ReadInteger(spec, Byzantine, 0)),
            GeometricMedian.Name => new GeometricMedian(),
            _ => throw new InvalidInputException(
                $"aggregation.rule: unknown rule '{spec.Rule}'; expected one of {string.Join(", ", Names)}."
            ),
        };
    }

    /// <summary>Rejects, before the first round, a rule that needs more updates than the quorum.</summary>
    /// <param name="quorum">The minimum number of updates in a successful round.</param>
    /// <exception cref="InvalidInputException">As for <see cref="Create"/>, or the quorum is too small; the message gives the required number.</exception>
    public static void CheckQuorum(AggregationSpec spec, int quorum)
    {
        var rule = Create(spec);
        var byzantine = (int)spec.Parameters.GetValueOrDefault(Byzantine, 0);
        if (rule is not null && FindQuorumProblem(rule, spec.Rule, byzantine, quorum) is { } lack)
            throw new InvalidInputException($"cohort.quorum: {lack}");
    }

    /// <summary>Throws if there are too few updates for the rule's guarantee.</summary>
    /// <exception cref="InvalidOperationException">There are too few updates. The message gives the required number.</exception>
    internal static void Check(IRobustRule rule, string name, int byzantine, IUpdateWindows updates)
    {
        ArgumentNullException.ThrowIfNull(updates);
        if (FindQuorumProblem(rule, name, byzantine, updates.Count) is { } lack)
            throw new InvalidOperationException(lack);
    }

    private static string? FindQuorumProblem(
        IRobustRule rule,
        string name,
        int byzantine,
        int updates
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegative(byzantine);
        var min = rule.MinUpdates(byzantine);
        return updates >= min
            ? null
            : $"{name} needs at least {min} updates to tolerate {byzantine} Byzantine updates, got {updates}; raise the quorum or lower aggregation.byzantine.";
    }

    private static int ReadInteger(AggregationSpec spec, string key, int min) =>
        spec.Parameters.TryGetValue(key, out var value)
        && value >= min
        && value <= 1_000_000
        && value == Math.Floor(value)
            ? (int)value
            : throw new InvalidInputException(
                $"aggregation.{key}: the rule '{spec.Rule}' requires an integer from {min} to 1,000,000, got {(spec.Parameters.ContainsKey(key) ? value : "none")}."
            );
}
