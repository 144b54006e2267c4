namespace OrleansMl.Contracts;

/// <summary>The request was rejected because a queue is full. Retry the request later.</summary>
[GenerateSerializer]
[Alias("oml.OverloadedException")]
public sealed class OverloadedException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public OverloadedException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public OverloadedException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception.</summary>
    public OverloadedException(string message, Exception innerException)
        : base(message, innerException) { }

    /// <summary>The estimated delay after which a retry may succeed. If null, the gateway suggests a default delay to the caller.</summary>
    [Id(0)]
    public TimeSpan? RetryAfter { get; init; }
}
