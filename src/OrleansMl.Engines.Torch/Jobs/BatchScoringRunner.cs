using System.Runtime.ExceptionServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Jobs;

/// <summary>Runs a <see cref="BatchScoringJob"/>, each batch on one of several threads.</summary>
public sealed class BatchScoringRunner(
    IInferenceEngine engine,
    TorchTrainingOptions? options = null
)
{
    /// <summary>Each batch in flight may hold 16 MiB of image files in the silo's memory.</summary>
    private const int MaxThreads = 16;

    private readonly TorchTrainingOptions _options = options ?? new();

    /// <exception cref="InvalidInputException">A model cannot be loaded.</exception>
    public BatchScoringOutcome Run(
        BatchScoringJob job,
        ITrainingObserver observer,
        IScoringBatches batches
    ) => TorchProcess.Run(job, () => LoadAndScore(job, observer, batches));

    private BatchScoringOutcome LoadAndScore(
        BatchScoringJob job,
        ITrainingObserver observer,
        IScoringBatches batches
    )
    {
        Dictionary<ModelVersionId, BulkModel> models = [];
        try
        {
            foreach (var model in job.Models)
            {
                models[model.Version] = new BulkModel(
                    engine,
                    model,
                    outputs: [],
                    _options.OpenGpu(job)
                );
                observer.OnActivity();
            }

            var threads = Math.Min(MaxThreads, job.BatchThreads());
            batches.Send(new ModelsLoaded(threads));
            ScoreAll(models, batches, threads, observer.Stop);
            observer.Stop.ThrowIfCancellationRequested();
            return new BatchScoringOutcome();
        }
        finally
        {
            foreach (var model in models.Values)
                model.Dispose();
        }
    }

    private static void ScoreAll(
        Dictionary<ModelVersionId, BulkModel> models,
        IScoringBatches batches,
        int count,
        CancellationToken cancellationToken
    )
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        ExceptionDispatchInfo? failure = null;
        var threads = Enumerable
            .Range(0, count)
            .Select(_ => new Thread(Work) { IsBackground = true, Name = "scoring" })
            .ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        failure?.Throw();

        void Work()
        {
            try
            {
                while (batches.Take(ended.Token) is { } batch)
                    batches.Send(Score(models[batch.Model], batch.Path));
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                // Another thread saw the end, or failed.
            }
            catch (Exception error)
            {
                Interlocked.CompareExchange(
                    ref failure,
                    ExceptionDispatchInfo.Capture(error),
                    comparand: null
                );
            }
            ended.Cancel();
        }
    }

    private static BatchScored Score(BulkModel model, string path)
    {
        try
        {
            File.WriteAllBytes(
                path,
                TensorFile.Write(model.Run(TensorFile.Read(File.ReadAllBytes(path))))
            );
            return new BatchScored(path, Rejection: null, model.Warning);
        }
        catch (InvalidInputException error)
        {
            return new BatchScored(path, error.Message, model.Warning);
        }
    }
}
