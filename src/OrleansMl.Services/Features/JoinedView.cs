using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Services.Features;

/// <summary>A view whose features are put beside rows. Thread-safe.</summary>
/// <param name="columns">What it adds, under the names that the rows get.</param>
internal abstract class JoinedView(IReadOnlyList<DatasetColumn> columns) : IDisposable
{
    /// <summary>What it adds.</summary>
    public IReadOnlyList<DatasetColumn> Columns => columns;

    /// <summary>What became of the rows that asked, for people; null: nothing is to be said.</summary>
    public virtual string? Note => null;

    /// <summary>The features of some rows, a column each.</summary>
    public abstract ValueTask<IReadOnlyList<ColumnBatch>> ReadAsync(
        FeatureRequestRows rows,
        CancellationToken stop
    );

    public abstract void Dispose();
}
