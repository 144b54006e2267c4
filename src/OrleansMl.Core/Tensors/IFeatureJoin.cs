using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>Joins the rows of one table with the features of one model version. Not thread-safe.</summary>
public interface IFeatureJoin : IDisposable
{
    /// <summary>Whether the table lacks the model's time column, so that its rows get the features of the current time.</summary>
    bool DependsOnCurrentTime { get; }

    /// <summary>The table's columns that the join reads: keys, timestamps, and features that the rows supply.</summary>
    IReadOnlyList<DatasetColumn> Read { get; }

    /// <summary>The feature columns that it produces.</summary>
    IReadOnlyList<DatasetColumn> Features { get; }

    /// <summary>The lineage names of the views and tables that it reads.</summary>
    IReadOnlyList<string> Sources { get; }

    /// <summary>The most rows whose features fit into memory together.</summary>
    int MaxRows { get; }

    /// <summary>Joins a batch of at most <see cref="MaxRows"/> rows. The first call opens the views.</summary>
    /// <param name="columns">The values of <see cref="Read"/>.</param>
    /// <param name="rows">The number of rows.</param>
    Task<JoinedFeatures> JoinAsync(
        IReadOnlyList<ColumnBatch> columns,
        int rows,
        CancellationToken cancellationToken
    );
}
