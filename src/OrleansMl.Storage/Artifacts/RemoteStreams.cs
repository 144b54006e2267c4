using OrleansMl.Updates.Transfers;

namespace OrleansMl.Storage.Artifacts;

internal static class RemoteStreams
{
    /// <summary>Adds an idle timeout. Read failures surface as network errors, distinguishable from local disk errors.</summary>
    public static Stream Guard(Stream remote, TimeSpan limit, TimeProvider time) =>
        new IdleTimeoutStream(remote, limit, time, error =>
            error.InnerException as TimeoutException
            ?? (Exception)
                new HttpRequestException($"the response was interrupted: {error.Message}", error)
        );
}
