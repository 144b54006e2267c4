using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Training.Steps;

/// <summary>The parts of a training loop that its extensions work with.</summary>
/// <param name="Job">The attempt's input.</param>
/// <param name="Plan">The training plan.</param>
/// <param name="Tables">The rows.</param>
/// <param name="Length">The number of steps, in total and per epoch.</param>
/// <param name="Network">The network that is trained.</param>
/// <param name="Loss">The training loss.</param>
/// <param name="Batcher">Runs batches on the network's device.</param>
internal sealed record StepContext(
    TrainingJob Job,
    TrainingPlan Plan,
    TrainingTables Tables,
    TrainingLength Length,
    TrainableModel Network,
    HeadLoss Loss,
    MicroBatcher Batcher
);
