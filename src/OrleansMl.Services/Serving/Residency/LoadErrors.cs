using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>Creates the errors that callers get when a model version cannot be loaded.</summary>
internal static class LoadErrors
{
    public static Exception Describe(ModelVersionId version, Exception error) =>
        error is NotFoundException or UnavailableException || SiloFailures.IsSiloFailure(error)
            ? error
            : new UnavailableException(
                $"Model version {version} could not be loaded: {error.Message}",
                FindFullDisk(error)!
            );

    /// <summary>Creates the error for a request that arrives during the backoff delay after a failed load.</summary>
    public static Exception DuringBackoff(
        ModelVersionId version,
        Exception error,
        string reason,
        TimeSpan retryAfter
    )
    {
        if (error is NotFoundException)
            return new NotFoundException(error.Message);

        return new UnavailableException(
            $"Model version {version} could not be loaded: {reason} Loading can be retried in {retryAfter.TotalSeconds:0.#} s.",
            FindFullDisk(error)!
        )
        {
            RetryAfter =
                error is UnavailableException { RetryAfter: { } asked } && asked > retryAfter
                    ? asked
                    : retryAfter,
        };
    }

    // A warm-up on another silo needs this cause. Others, such as an engine's exceptions, may not be serializable.
    private static IOException? FindFullDisk(Exception error) =>
        DiskSpace.FindFull(error) is { } message ? DiskSpace.Full(new IOException(message)) : null;
}
