using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Rows;

/// <summary>Reads the earlier rows against which a cycle's new ones are checked.</summary>
internal sealed class OutcomeChecks(OutcomeDatasets datasets)
{
    public async Task<T> RunAsync<T>(
        Cycle cycle,
        DatasetManifest rows,
        Func<OutcomeCollection, IReadOnlyList<DatasetBatch>, T> check,
        CancellationToken cancellationToken
    )
    {
        var collection = new OutcomeCollection(cycle.Champion, cycle.Policy, cycle.State, rows);
        List<DatasetBatch> history = [];
        foreach (var range in collection.FindHistory())
            history.AddRange(
                await datasets.ReadAsync(range, collection.CheckedColumns, cancellationToken)
            );

        return await DedicatedThread.RunAsync(() => check(collection, history), cancellationToken);
    }
}
