namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: stop at the next step without producing a result.</summary>
public sealed record StopTraining : WorkerMessage;
