namespace OrleansMl.Client.Federated.Training;

/// <summary>Trains a federated job's model in pure .NET code, without an ML framework or native library. Only dense layers are supported.</summary>
/// <param name="examples">The device's examples.</param>
public sealed class ManagedTraining(ExampleSet examples)
{
    // Examples that are scored together.
    private const int Scored = 64;

    /// <summary>Trains on a thread pool thread. You can pass this method as a <see cref="LocalTraining"/> delegate.</summary>
    public Task<LocalUpdate> TrainAsync(LocalTask task, CancellationToken cancellationToken) =>
        Task.Run(() => Train(task, cancellationToken), cancellationToken);

    /// <summary>Trains on the calling thread.</summary>
    /// <exception cref="NotSupportedException">The model has layers that are not dense.</exception>
    /// <exception cref="ArgumentException">The examples do not match the model's inputs or outputs.</exception>
    public LocalUpdate Train(LocalTask task, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(task);
        var work = task.Plan.Work;
        var largest =
            work is null ? Scored
            : work.Batch == 0 ? examples.Count
            : Math.Max(work.Batch, Scored);
        var trainer = new DenseTrainer(task, examples, largest);
        // Before the weights change. q-FedAvg weighs devices by it.
        var isScored = work is null || task.Plan.Evaluate || task.Plan.Strategy == "qfedavg";
        var (loss, accuracy) =
            task.Models.Count > 1 ? Choose(task, trainer, cancellationToken)
            : isScored ? Score(trainer, cancellationToken)
            : (double.NaN, double.NaN);
        return new LocalUpdate
        {
            Examples = examples.Count,
            Steps = work is null ? 0 : trainer.Train(work, cancellationToken),
            Loss = double.IsNaN(loss) ? null : loss,
            Metrics = double.IsNaN(accuracy)
                ? new Dictionary<string, double>()
                : new Dictionary<string, double> { ["accuracy"] = accuracy },
        };
    }

    /// <summary>Selects the model that best fits the examples, and returns its loss and accuracy.</summary>
    private (double Loss, double Accuracy) Choose(
        LocalTask task,
        DenseTrainer trainer,
        CancellationToken cancellationToken
    )
    {
        var scores = new Dictionary<DeviceWeights, (double Loss, double Accuracy)>();
        for (var model = 0; model < task.Models.Count; model++)
        {
            // The trainer works on the task's weights, whichever they are.
            task.Choose(model);
            scores[task.Models[model]] = Score(trainer, cancellationToken);
        }
        return scores[task.Models[task.Choose(weights => scores[weights].Loss)]];
    }

    private (double Loss, double Accuracy) Score(
        DenseTrainer trainer,
        CancellationToken cancellationToken
    ) => trainer.Evaluate(Math.Min(Scored, examples.Count), cancellationToken);
}
