using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Divides a worker's memory among the parts of a training that grow with the number of rows.</summary>
/// <param name="Limit">The resident bytes that the worker may use.</param>
/// <param name="DatasetShare">The largest fraction of the limit that a table in memory may take.</param>
internal sealed record MemoryBudget(long Limit, double DatasetShare)
{
    /// <summary>Memory used by the runtime and the native libraries before any row is read.</summary>
    private const long RuntimeBytes = 256L << 20;

    private const long MaxBufferBytes = 32L << 20;
    private const int MinSampleRows = 1_000;
    private const int MaxScoredRows = 2_000_000;

    /// <summary>LightGBM's default <c>bin_construct_sample_cnt</c>.</summary>
    private const int MaxBinSampleRows = 200_000;

    /// <summary>The size of the largest table that is held in memory.</summary>
    public long TableBytes => (long)(Limit * DatasetShare);

    /// <summary>Memory left for a table and all per-row results.</summary>
    public long AvailableBytes => Math.Max(Limit - RuntimeBytes, MaxBufferBytes);

    /// <summary>The size of the shuffle buffer. It is the same for all realistic limits, and so is the order of the rows.</summary>
    public long BufferBytes => Math.Min(MaxBufferBytes, Limit / 8);

    /// <summary>The bytes that may be allocated between two garbage collections during a pass over the rows.</summary>
    public long GarbageBytes => Math.Max(8L << 20, Limit / 32);

    /// <summary>Returns the budget of a job's worker.</summary>
    public static MemoryBudget Of(WorkerJob job, double datasetShare) =>
        new(
            Math.Min(
                GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
                job.MemoryLimitBytes ?? long.MaxValue
            ),
            datasetShare
        );

    /// <summary>Returns how many rows of a split can be scored. ROC AUC and confidence intervals need every prediction in memory.</summary>
    public int ScoredRows(ModelPlan model)
    {
        var rowBytes = 128 + model.Heads.Sum(head => 48 + (24L * head.Classes.Count));
        return (int)Math.Clamp(Limit / 12 / rowBytes, MinSampleRows, MaxScoredRows);
    }

    /// <summary>Returns how many rows the boundaries of the trees' bins can be chosen from.</summary>
    public int BinSampleRows(int features) =>
        (int)
            Math.Clamp(
                Limit / 12 / ((sizeof(double) + sizeof(int)) * (long)features),
                MinSampleRows,
                MaxBinSampleRows
            );

    /// <summary>Names the limit in a message.</summary>
    public override string ToString() =>
        $"the worker's memory limit of {ByteSize.Format(Limit)} (Workers:MemoryLimitBytes)";
}
