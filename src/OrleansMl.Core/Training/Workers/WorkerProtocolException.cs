namespace OrleansMl.Core.Training.Workers;

/// <summary>The other side of a worker's socket sent something that the protocol does not allow.</summary>
public sealed class WorkerProtocolException(string message, Exception? innerException = null)
    : IOException(message, innerException);
