using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Online;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Checks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Datasets.Text;
using OrleansMl.Engines.Torch.Diagnostics;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Online;
using OrleansMl.Engines.Torch.Privacy;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Solvers.KernelRidge;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Engines.Torch.WarmStart;

namespace OrleansMl.Engines.Torch;

/// <summary>The job of a training attempt, with its observers and limits.</summary>
internal sealed record AttemptContext(
    TrainingJob Job,
    ITrainingObserver Observer,
    RunDiagnosis? Diagnosis,
    MemoryBudget Budget,
    TimeProvider Time
)
{
    /// <summary>Creates a network's recorder for the diagnostics; null if the run has none.</summary>
    public Func<StepContext, NetworkRecorder>? Record =>
        Diagnosis is null ? null : Diagnosis.Record;
}
