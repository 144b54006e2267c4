namespace OrleansMl.Contracts;

/// <summary>
/// The request conflicts with the resource's current state. For example, a version is still in use, a name is taken, or a value differs
/// from the one that the caller expected.
/// </summary>
[GenerateSerializer]
[Alias("oml.ConflictException")]
public sealed class ConflictException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public ConflictException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public ConflictException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception.</summary>
    public ConflictException(string message, Exception innerException)
        : base(message, innerException) { }
}
