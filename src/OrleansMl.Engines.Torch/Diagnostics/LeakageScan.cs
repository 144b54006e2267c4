using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Leakage;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;

namespace OrleansMl.Engines.Torch.Diagnostics;

/// <summary>Runs a training's leakage checks: while the model trains if the slot has a second core and memory to spare, else afterwards.</summary>
internal sealed class LeakageScan : IDisposable
{
    /// <summary>The largest dataset that is scanned during training, as a fraction of the memory limit.</summary>
    private const double MaxConcurrentFraction = 1.0 / 256;

    private readonly FitQueue _queue;
    private readonly Func<LeakageFindings> _findings;

    /// <summary>Starts the checks. The rows must have been loaded.</summary>
    public LeakageScan(
        IDatasetReader reader,
        TrainingJob job,
        TrainingPlan plan,
        TablePlacement placement,
        MemoryBudget budget,
        ITrainingObserver observer
    )
    {
        var isConcurrent =
            job.Cores > 1
            && placement.Spill is null
            && job.Dataset.Bytes <= budget.Limit * MaxConcurrentFraction;
        _queue = new FitQueue(observer, isConcurrent ? 2 : 1);

        var stop = _queue.Observer.Stop;
        Action pulse = isConcurrent ? observer.OnActivity : placement.Heartbeat;
        _findings = _queue.Add(
            () => LeakageChecks.Scan(reader, job, plan, stop, pulse),
            isThreadSafe: true
        );
    }

    /// <summary>Waits for the checks, and returns their warnings for a model's scores.</summary>
    public IReadOnlyList<TrainingWarning> Complete(IReadOnlyList<Evaluation> evaluations) =>
        _findings().With(evaluations);

    /// <inheritdoc/>
    public void Dispose() => _queue.Dispose();
}
