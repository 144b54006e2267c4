namespace OrleansMl.Core.Training.Jobs.Checks;

/// <summary>Runs one kind of GPU work repeatedly for <c>oml doctor --gpu</c>, and returns its results and its speed.</summary>
public abstract record AcceleratorCheckJob : WorkerJob, IProduces<AcceleratorCheckOutcome>
{
    /// <summary>Whether to compute as a CPU slot does. Otherwise the job takes a GPU slot's code path, whatever its accelerator is.</summary>
    public bool IsReference { get; init; }
}
