using OrleansMl.Core.Tracking;

namespace OrleansMl.Storage.Tracking;

/// <summary>A batch that waits for its commit.</summary>
/// <param name="runId">The run.</param>
/// <param name="batch">The validated changes.</param>
/// <param name="created">The run to create if it does not exist; null if it must exist.</param>
internal sealed class RunWrite(string runId, RunBatch batch, TrackedRunInfo? created)
{
    public string RunId => runId;

    public RunBatch Batch => batch;

    public TrackedRunInfo? Created => created;

    public int Rows { get; } =
        1
        + batch.Metrics.Count
        + batch.Params.Count
        + batch.Tags.Count
        + batch.Datasets.Count
        + batch.Models.Count;
}
