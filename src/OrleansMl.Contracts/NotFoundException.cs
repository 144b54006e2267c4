namespace OrleansMl.Contracts;

/// <summary>The named resource does not exist.</summary>
[GenerateSerializer]
[Alias("oml.NotFoundException")]
public sealed class NotFoundException : Exception
{
    /// <summary>Creates the exception with an empty message.</summary>
    public NotFoundException() { }

    /// <summary>Creates the exception with a message for the caller.</summary>
    public NotFoundException(string message)
        : base(message) { }

    /// <summary>Creates the exception with a message for the caller and an inner exception.</summary>
    public NotFoundException(string message, Exception innerException)
        : base(message, innerException) { }
}
