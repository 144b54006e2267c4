using System.Diagnostics;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Client.Datasets;

/// <summary>Follows an import's progress. After a broken connection the call is repeated with the same command ID, so the data is imported once.</summary>
internal static class ImportEvents
{
    public static async Task<DatasetSyncResult> FollowAsync(
        GatewayTransport transport,
        GatewayCall call,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    )
    {
        var events = ServerSentEventReader.FollowAsync(
            transport,
            call with
            {
                Transfer = true,
            },
            resumes: false,
            error =>
                error.Code is not (OrleansMlErrorCodes.Unavailable or OrleansMlErrorCodes.Timeout),
            cancellationToken
        );
        await foreach (var (stream, item) in events)
        {
            if (item.EventType == "done")
                return stream.Parse<DatasetSyncResult>(item);
            if (item.EventType != "progress")
                continue;

            var read = stream.Parse<Progress>(item);
            progress?.Report(
                new(DatasetImportStage.Importing, read.BytesRead, read.BytesTotal, read.Rows)
            );
        }
        throw new UnreachableException("The event stream ended before its final event.");
    }

    private sealed record Progress(long Rows, long BytesRead, long BytesTotal);
}
