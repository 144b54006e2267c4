using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Connections;

/// <summary>The rows of a job that the model rejected, whose earlier predictions a table must lose.</summary>
/// <param name="Outputs">The result columns that the job computes, as opposed to those that it keeps.</param>
/// <param name="Keys">The destination's key columns of these rows. Can be read repeatedly.</param>
public sealed record RejectedRows(
    IReadOnlyList<string> Outputs,
    IAsyncEnumerable<DatasetBatch> Keys
);
