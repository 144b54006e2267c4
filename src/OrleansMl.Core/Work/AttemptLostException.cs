namespace OrleansMl.Core.Work;

/// <summary>An attempt lost one of its silos. The task restarts, and the attempt does not count as a failure.</summary>
public sealed class AttemptLostException : Exception
{
    /// <summary>Creates the exception.</summary>
    public AttemptLostException() { }

    /// <summary>Creates the exception.</summary>
    public AttemptLostException(string message)
        : base(message) { }

    /// <summary>Creates the exception.</summary>
    public AttemptLostException(string message, Exception innerException)
        : base(message, innerException) { }
}
