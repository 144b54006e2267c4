namespace OrleansMl.Core.Work;

/// <summary>A user's script or notebook failed, and the task is not retried.</summary>
public sealed class CodeFailedException : Exception
{
    /// <summary>Creates the exception.</summary>
    public CodeFailedException() { }

    /// <summary>Creates the exception.</summary>
    public CodeFailedException(string message)
        : base(message) { }

    /// <summary>Creates the exception.</summary>
    public CodeFailedException(string message, Exception innerException)
        : base(message, innerException) { }
}
