using OrleansMl.Core.Documents;
using OrleansMl.Core.Incidents;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Writes the message of an input alert.</summary>
public static class FaultText
{
    private const int MaxListed = 5;

    /// <summary>Describes a fault, its other columns, its source and its effect on the predictions.</summary>
    /// <param name="newest">The time of the newest row of its feature view, if it has one.</param>
    public static string Describe(
        SamplePlan plan,
        Incident fault,
        EstimatedEffect? effect,
        DateTimeOffset? newest,
        DateTimeOffset now
    )
    {
        string?[] sentences =
        [
            fault.Sentence,
            DescribeOthers(plan, fault),
            plan.ViewOf(fault) is { } view ? DescribeView(view, newest, now) : null,
            effect?.Description,
        ];
        return string.Join(' ', sentences.OfType<string>());
    }

    private static string? DescribeOthers(SamplePlan plan, Incident fault)
    {
        // The sentences of these causes name both columns already.
        if (fault.Cause is IncidentCause.Swapped or IncidentCause.LostRelation)
            return null;

        var others = fault
            .Columns.Skip(1)
            .Distinct()
            .Select(column => $"'{plan.Inputs[column].Column.Name}'")
            .ToList();
        var more =
            others.Count > MaxListed ? Invariant($" and {others.Count - MaxListed} more") : "";
        return others.Count == 0
            ? null
            : $"It also affects {string.Join(", ", others.Take(MaxListed))}{more}.";
    }

    private static string DescribeView(string view, DateTimeOffset? newest, DateTimeOffset now) =>
        newest is { } time
            ? Invariant(
                $"The values come from the feature view {view}, whose newest row is from {time.UtcDateTime:yyyy-MM-dd HH:mm} UTC, {DurationText.Describe((now - time).TotalSeconds)} ago."
            )
            : $"The values come from the feature view {view}.";
}
