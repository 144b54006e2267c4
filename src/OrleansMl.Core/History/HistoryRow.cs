using OrleansMl.Contracts.History;

namespace OrleansMl.Core.History;

/// <summary>The measurements of one subject in one step.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Range">The range whose resolution applies.</param>
/// <param name="Step">The step's number.</param>
/// <param name="Until">The end of the newest sample in the step.</param>
/// <param name="Values">The measurements.</param>
public sealed record HistoryRow(
    HistorySubject Subject,
    HistoryRange Range,
    long Step,
    DateTimeOffset Until,
    HistoryValues Values
)
{
    /// <summary>Combines two rows of the same subject and step.</summary>
    public HistoryRow Merge(HistoryRow other)
    {
        ArgumentNullException.ThrowIfNull(other);
        var values = new HistoryValues();
        values.Add(Values);
        values.Add(other.Values);
        return this with { Until = Until > other.Until ? Until : other.Until, Values = values };
    }
}
