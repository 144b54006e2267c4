namespace OrleansMl.Core.Training.Workers;

/// <summary>A message that only one type of job understands. The worker queues those from the silo for the running job.</summary>
public abstract record JobMessage : WorkerMessage;
