using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>The rows for which a view's features are looked up.</summary>
/// <param name="Count">The number of rows.</param>
/// <param name="Keys">For each key column of the view, each row's value as text; null: missing.</param>
/// <param name="Times">Each row's timestamp.</param>
/// <param name="OwnTimes">The rows' column <see cref="Contracts.Datasets.FeatureOrigin.OwnEventTime"/>; null: the view needs none, or the rows lack it.</param>
internal sealed record LookupRows(
    int Count,
    IReadOnlyList<string?[]> Keys,
    ColumnBatch Times,
    ColumnBatch? OwnTimes
)
{
    /// <summary>Returns a time column in which every row has the same timestamp.</summary>
    public static ColumnBatch At(long time, int count)
    {
        var times = new long[count];
        Array.Fill(times, time);
        return new ColumnBatch { Integers = times };
    }
}
