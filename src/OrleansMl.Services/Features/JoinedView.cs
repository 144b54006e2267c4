using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Features;

/// <summary>A feature view prepared for joining to rows. Thread-safe.</summary>
/// <param name="columns">The columns to add, under their output names.</param>
internal abstract class JoinedView(IReadOnlyList<DatasetColumn> columns) : IDisposable
{
    public IReadOnlyList<DatasetColumn> Columns => columns;

    /// <summary>Reads the rows' features, one column per feature.</summary>
    /// <param name="counts">Counts the rows for the join's note.</param>
    public abstract ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        JoinCounts counts,
        CancellationToken stop
    );

    public abstract void Dispose();
}
