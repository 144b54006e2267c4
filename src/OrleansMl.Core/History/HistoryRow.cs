using OrleansMl.Contracts.History;

namespace OrleansMl.Core.History;

/// <summary>The measurements of one subject in one step.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="Range">The range whose resolution applies.</param>
/// <param name="Step">The step's number.</param>
/// <param name="Until">The end of the newest sample in the step.</param>
/// <param name="Data">The measurements in their stored form, which takes a tenth of the memory.</param>
public sealed record HistoryRow(
    HistorySubject Subject,
    HistoryRange Range,
    long Step,
    DateTimeOffset Until,
    ReadOnlyMemory<byte> Data
)
{
    /// <summary>Decodes the measurements.</summary>
    public HistoryValues ReadValues() => HistoryValues.FromBytes(Data.ToArray());

    /// <summary>Combines two rows of the same subject and step.</summary>
    public HistoryRow Merge(HistoryRow other)
    {
        ArgumentNullException.ThrowIfNull(other);
        var values = ReadValues();
        values.Add(other.ReadValues());
        return this with
        {
            Until = Until > other.Until ? Until : other.Until,
            Data = values.ToBytes(),
        };
    }
}
