namespace OrleansMl.Contracts.Trust;

/// <summary>
/// A client's grain call was denied because the client's token is missing, is invalid or does not permit the call. The denied call had no
/// effect.
/// </summary>
[GenerateSerializer]
[Alias("oml.AccessRefusedException")]
public sealed class AccessRefusedException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public AccessRefusedException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public AccessRefusedException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception.</summary>
    public AccessRefusedException(string message, Exception innerException)
        : base(message, innerException) { }
}
