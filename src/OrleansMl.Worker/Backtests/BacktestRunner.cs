using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Retraining.Core.Backtests;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Worker.Backtests;

/// <summary>Runs a <see cref="BacktestJob"/>.</summary>
/// <param name="reader">Reads the table.</param>
/// <param name="serving">The engine that predicts.</param>
public sealed class BacktestRunner(
    IDatasetReader reader,
    TimeProvider time,
    IInferenceEngine serving
)
{
    /// <exception cref="Contracts.InvalidInputException">The table cannot be replayed, or its first training fails.</exception>
    /// <exception cref="OperationCanceledException">The observer's token was cancelled.</exception>
    public BacktestOutcome Run(BacktestJob job, ITrainingObserver observer)
    {
        ArgumentNullException.ThrowIfNull(job);
        var shards = new ReplayShards();
        var engine = new Engine(new(shards, time, reference: serving), serving, observer);
        var memory = MemoryBudget.Of(job, datasetShare: 1).AvailableBytes;
        var table = ReplayTable.Read(job, reader, memory, observer);

        Directory.CreateDirectory(job.ScratchDirectory);
        var path = Path.Combine(job.ScratchDirectory, BacktestResult.RowsFile);
        using var replay = new LoopReplay(job, table, shards, engine, observer);
        using var rows = File.CreateText(path);
        return new(replay.Run(rows), path);
    }

    /// <summary>A training reports only that it is alive, because the job's progress counts rows.</summary>
    private sealed class Engine(
        TorchTrainingEngine training,
        IInferenceEngine serving,
        ITrainingObserver observer
    ) : IReplayEngine, ITrainingObserver
    {
        public CancellationToken Stop => observer.Stop;

        public bool HandOverRequested => false;

        public TrainingPlan Plan(TrainingJob job) =>
            TrainingPlanner.Plan(
                job.GetConfig(File.OpenRead),
                job.Dataset,
                start: StartWeights.Read(job.Start)
            );

        public TrainingOutcome Train(TrainingJob job) => training.Train(job, this);

        public IInferenceSession Load(string path, ModelSignature signature) =>
            serving.LoadForOneRun(path, signature);

        public JudgedPredictions ReadJudged(string path)
        {
            var file = SafetensorsFile.Read(path);
            return JudgedPredictions.Of(file.Tensors, file.Metadata);
        }

        public string ExtractJudgedModel(string path)
        {
            var model = $"{path}.onnx";
            File.WriteAllBytes(model, ReadJudged(path).Model.Span);
            return model;
        }

        public void Delete(string directory)
        {
            if (Directory.Exists(directory))
                Directory.Delete(directory, recursive: true);
        }

        public void OnProgress(TrainingProgress progress, IReadOnlyList<MetricPoint> points) =>
            observer.OnActivity();

        public void OnActivity() => observer.OnActivity();

        public void OnCheckpoint(string path, long step) => File.Delete(path);
    }
}
