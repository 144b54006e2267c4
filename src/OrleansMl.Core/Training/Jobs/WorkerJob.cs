using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Core.Work;

namespace OrleansMl.Core.Training.Jobs;

/// <summary>The input of one job in a worker process. Its paths are local to the machine, and the properties declared here describe its slot.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(TrainingJob), "training")]
[JsonDerivedType(typeof(RowScreeningJob), "screening")]
[JsonDerivedType(typeof(BacktestJob), "backtest")]
[JsonDerivedType(typeof(AnalysisJob), "analysis")]
[JsonDerivedType(typeof(PackageJob), "package")]
[JsonDerivedType(typeof(BatchScoringJob), "scoring")]
[JsonDerivedType(typeof(SimulationJob), "simulation")]
[JsonDerivedType(typeof(ScoringCheckJob), "scoringCheck")]
[JsonDerivedType(typeof(GradientCheckJob), "gradientCheck")]
[JsonDerivedType(typeof(LocalTrainingCheckJob), "localTrainingCheck")]
public abstract record WorkerJob
{
    /// <summary>A folder for checkpoints and results; the worker owns what it puts there until it reports it.</summary>
    public string ScratchDirectory { get; init; } = "";

    /// <summary><c>cpu:0</c>, <c>cuda:1</c>, …</summary>
    public string Device { get; init; } = "cpu:0";

    /// <summary>Threads for tensor operations; part of what makes a run repeatable.</summary>
    public int Threads { get; init; } = 1;

    /// <summary>Threads for work whose result does not depend on the thread count.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The resident bytes that the worker may use; larger tables are streamed from disk. Null: the memory of the process.</summary>
    public long? MemoryLimitBytes { get; init; }

    /// <summary>Returns whether <see cref="Device"/> is a GPU.</summary>
    public bool HasGpu() => Accelerators.OfSlot(Device) == Accelerators.Cuda;

    /// <summary>Returns the number of threads that keep the slot busy with independent batches. On a GPU slot, one of them waits for the GPU.</summary>
    public int BatchThreads() => Math.Max(Cores, Threads) + (HasGpu() ? 1 : 0);

    /// <summary>Returns a job that runs as a part of this one, on the same slot.</summary>
    public TJob OnSameSlot<TJob>(TJob part)
        where TJob : WorkerJob =>
        (TJob)(
            (WorkerJob)part with
            {
                ScratchDirectory = ScratchDirectory,
                Device = Device,
                Threads = Threads,
                Cores = Cores,
                MemoryLimitBytes = MemoryLimitBytes,
            }
        );
}
