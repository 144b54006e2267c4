using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Reports;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Jobs;

/// <summary>Runs an <see cref="AnalysisJob"/>.</summary>
public sealed class AnalysisRunner(TimeProvider time, TorchTrainingOptions? options = null)
{
    private readonly TorchTrainingOptions _options = options ?? new();

    /// <exception cref="Contracts.InvalidInputException">The analysis is unknown, or does not apply to the model.</exception>
    public AnalysisOutcome Run(AnalysisJob job, ITrainingObserver observer) =>
        TorchProcess.Run(job, () =>
            WorkerAnalyses.Run(
                job,
                new AnalysisContext(
                    job,
                    observer,
                    time,
                    MemoryBudget.Of(job, _options.DatasetMemoryShare),
                    _options.OpenDevice
                )
            )
        );
}
