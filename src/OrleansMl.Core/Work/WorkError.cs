using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Work;

/// <summary>Propagates a task's failure to a waiting caller as if it had been thrown locally.</summary>
public static class WorkError
{
    /// <summary>The code of a script or notebook that failed and is not retried.</summary>
    internal const string CodeFailed = "code_failed";

    private const string InvalidInput = "invalid_input";
    private const string NotFound = "not_found";
    private const string Conflict = "conflict";
    private const string Forbidden = "forbidden";
    internal const string Unavailable = "unavailable";
    private const string StorageFull = "storage_full";

    /// <summary>An error's code, as docs/reference/http-api.md has them.</summary>
    public static string CodeOf(Exception error) =>
        error switch
        {
            CodeFailedException => CodeFailed,
            InvalidInputException => InvalidInput,
            NotFoundException or ArtifactNotFoundException => NotFound,
            ConflictException => Conflict,
            AccessRefusedException => Forbidden,
            UnavailableException or TimeoutException => Unavailable,
            _ => DiskSpace.IsFull(error) ? StorageFull : "internal",
        };

    /// <summary>Checks whether an error is not retryable.</summary>
    public static bool IsFinal(Exception error) =>
        CodeOf(error) is InvalidInput or NotFound or Conflict or Forbidden;

    /// <summary>Creates the exception for a failed or cancelled task.</summary>
    public static Exception Of(WorkSnapshot work)
    {
        ArgumentNullException.ThrowIfNull(work);
        if (work.Phase is WorkPhase.Cancelled)
            return new ConflictException($"Task '{work.Id}' was cancelled.");
        var text = work.Error ?? $"Task '{work.Id}' {PhaseText.WithVerb(work.Phase)}.";
        return work.ErrorCode switch
        {
            InvalidInput or CodeFailed => new InvalidInputException(text)
            {
                Cause = work.ErrorCause,
            },
            NotFound => new NotFoundException(text),
            Conflict => new ConflictException(text),
            Forbidden => new AccessRefusedException(text),
            Unavailable => new UnavailableException(text),
            StorageFull => DiskSpace.Full(new IOException(text)),
            _ => new IOException(text),
        };
    }
}
