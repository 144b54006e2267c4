using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Models;

/// <summary>A key can get a new case while a report is being retried. The report's ID keeps the retry from labeling that case.</summary>
internal static class ReportIds
{
    /// <summary>Gives a report by key an ID, unless it has one. Call it once, before the first attempt.</summary>
    /// <remarks>A value is counted once per ID, which must therefore stay that of its prediction.</remarks>
    public static OutcomeReport Assign(OutcomeReport outcome, TimeProvider time) =>
        outcome is { Key: not null, Id: null, Value: null }
            ? outcome with
            {
                Id = CommandId.New(time),
            }
            : outcome;
}
