using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Screening;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Jobs;

/// <summary>Runs a <see cref="RowScreeningJob"/>.</summary>
/// <param name="reference">The serving engine, which runs frozen encoders.</param>
public sealed class RowScreeningRunner(
    IDatasetReader reader,
    TimeProvider time,
    IInferenceEngine? reference = null
)
{
    private readonly TorchTrainingOptions _options = new();

    /// <exception cref="Contracts.InvalidInputException">The dataset cannot be screened.</exception>
    public RowScreeningOutcome Run(RowScreeningJob job, ITrainingObserver observer) =>
        TorchProcess.Run(job, () => Screen(job, observer));

    private RowScreeningOutcome Screen(RowScreeningJob job, ITrainingObserver observer)
    {
        var batcher = new Lazy<MicroBatcher>(() =>
        {
            LibTorch.Start("the screening of these rows trains a network", job.Threads);
            return new(_options.OpenDevice(job.Device));
        });
        var budget = MemoryBudget.Of(job, _options.DatasetMemoryShare);
        var quiet = new QuietObserver(observer, () => ModelFitter.InitialProgress);

        // The screening plans its own models, and passes them their rows.
        var training = job.OnSameSlot(
            new TrainingJob
            {
                Config = "",
                Dataset = job.Dataset,
                ShardPaths = [],
            }
        );
        var trainer = new ModelFitter(training, quiet, time, () => batcher.Value);

        Directory.CreateDirectory(job.ScratchDirectory);
        using var embeddings = new FrozenEmbeddings(reader, job, budget, quiet, time);
        return new RowScreening(reader, job, trainer, budget, observer, embeddings).Run(
            job.Request,
            BulkModel.LoaderOf(reference, () => _options.OpenGpu(job))
        );
    }
}
