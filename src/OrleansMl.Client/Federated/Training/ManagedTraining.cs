namespace OrleansMl.Client.Federated.Training;

/// <summary>Trains a federated job's model in pure .NET code, without an ML framework or native library. Only dense layers are supported.</summary>
/// <param name="examples">The device's examples.</param>
public sealed class ManagedTraining(ExampleSet examples)
{
    // Evaluation batch size.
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
        return LocalSgd.Run(
            task,
            examples.Count,
            () => trainer.Evaluate(Math.Min(Scored, examples.Count), cancellationToken),
            plan => trainer.Train(plan, cancellationToken)
        );
    }
}
