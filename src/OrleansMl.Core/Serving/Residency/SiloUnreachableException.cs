namespace OrleansMl.Core.Serving.Residency;

/// <summary>A silo did not respond at all: it is overloaded, or it failed and the cluster has not detected that yet.</summary>
public sealed class SiloUnreachableException(string message, Exception? innerException = null)
    : Exception(message, innerException);
