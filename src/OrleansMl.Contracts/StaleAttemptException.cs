namespace OrleansMl.Contracts;

/// <summary>An earlier attempt of a run tried to write data after a newer attempt had taken over the run.</summary>
[GenerateSerializer]
[Alias("oml.StaleAttemptException")]
public sealed class StaleAttemptException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public StaleAttemptException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public StaleAttemptException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception.</summary>
    public StaleAttemptException(string message, Exception innerException)
        : base(message, innerException) { }
}
