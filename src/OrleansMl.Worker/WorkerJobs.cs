using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Engines.Torch;
using OrleansMl.Engines.Torch.Jobs;
using OrleansMl.Worker.Backtests;
using OrleansMl.Worker.Packaging;
using OrleansMl.Worker.Simulation;
using OrleansMl.Worker.Training;

namespace OrleansMl.Worker;

/// <summary>Passes each type of job to its runner.</summary>
internal sealed class WorkerJobs(IServiceProvider services) : IWorkerJobs
{
    // One engine does all trainings of the process, because it keeps a search's table from trial to trial.
    private TorchTrainingEngine Engine => field ??= Create<TorchTrainingEngine>();

    /// <inheritdoc/>
    public WorkerOutcome Run(WorkerJob job, SiloLink silo) =>
        job switch
        {
            TrainingJob training => Engine.Train(
                training,
                silo.Observer,
                new WorkerRounds(silo.Channel, silo.Replies),
                new WorkerEvents(silo.Channel, silo.Replies)
            ),
            RowScreeningJob screening => Create<RowScreeningRunner>().Run(screening, silo.Observer),
            BacktestJob backtest => Create<BacktestRunner>().Run(backtest, silo.Observer),
            AnalysisJob analysis => Create<AnalysisRunner>().Run(analysis, silo.Observer),
            PackageJob package => Create<PackageRunner>().Run(package, silo.Observer),
            BatchScoringJob scoring => Create<BatchScoringRunner>()
                .Run(scoring, silo.Observer, new WorkerBatches(silo)),
            SimulationJob simulation => SimulationRunner.Run(simulation, silo),
            ScoringCheckJob check => Create<AcceleratorCheckRunner>().Run(check),
            GradientCheckJob check => Create<AcceleratorCheckRunner>().Run(check, silo.Observer),
            LocalTrainingCheckJob check => Create<AcceleratorCheckRunner>()
                .Run(check, gpu =>
                    LocalTrainingCheck.Measure(
                        check,
                        gpu,
                        services.GetRequiredService<TimeProvider>()
                    )
                ),
            _ => throw new NotSupportedException(
                $"This worker has no runner for a {job.GetType().Name}."
            ),
        };

    private T Create<T>() => ActivatorUtilities.CreateInstance<T>(services);
}
