using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Selection;

/// <summary>
/// Long-polls the directory for offer books on gateway silos and passes them to the selector. Polls again immediately when the selector runs
/// low on quota.
/// </summary>
internal sealed partial class OfferFeed(
    IEnumerable<IOfferSink> sinks,
    IGrainFactory grains,
    RoundCounts counts,
    ILocalSiloDetails silo,
    IOptions<SiloMetadata> metadata,
    TimeProvider time,
    ILogger<OfferFeed> logger
) : BackgroundService
{
    // Throttles polling when a silo keeps turning devices away.
    private static readonly TimeSpan ShortageGap = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FailureGap = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Every silo registers the gateway services, but quota must go only to silos that devices contact.
        if (
            sinks.LastOrDefault() is not { } sink
            || !SiloTags.Contain(
                metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Roles),
                SiloRoles.Gateway
            )
        )
            return;
        var seen = 0L;
        var failed = false;
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                if (await PollAsync(sink, seen, stoppingToken) is { } book)
                {
                    sink.Apply(book);
                    seen = book.Revision;
                    counts.FlushAndPrune(book);
                }
                failed = false;
            }
            catch (Exception error)
            {
                // The directory is unreachable during startup. The selector keeps using its last book.
                if (failed && !stoppingToken.IsCancellationRequested)
                    LogFailed(error);
                failed = true;
                await PauseAsync(FailureGap, stoppingToken);
            }
        }
    }

    /// <summary>Waits for the next book. Returns null if the selector ran low on quota and should report again.</summary>
    private async Task<OfferBook?> PollAsync(
        IOfferSink sink,
        long seen,
        CancellationToken stoppingToken
    )
    {
        using var answered = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        var book = grains
            .GetGrain<IFederatedDirectoryGrain>(IFederatedDirectoryGrain.Key)
            .WaitAsync(
                new SelectorReport
                {
                    Silo = silo.SiloAddress.ToParsableString(),
                    Seen = seen,
                    Admitted = sink.Report(),
                },
                stoppingToken
            );
        try
        {
            if (await Task.WhenAny(book, WaitForShortageAsync(sink, answered.Token)) == book)
                return await book;
        }
        finally
        {
            await answered.CancelAsync();
        }
        // The directory completes this call when the next one arrives, which returns the same information.
        _ = book.ContinueWith(
            static task => task.Exception,
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default
        );
        return null;
    }

    private async Task WaitForShortageAsync(IOfferSink sink, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Delay(ShortageGap, time, cancellationToken);
            await sink.WaitForShortageAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The book arrived first.
        }
    }

    private async Task PauseAsync(TimeSpan pause, CancellationToken stoppingToken)
    {
        try
        {
            await Task.Delay(pause, time, stoppingToken);
        }
        catch (OperationCanceledException)
        {
            LogStopped();
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The open rounds could not be fetched; devices are selected for the last known rounds."
    )]
    private partial void LogFailed(Exception error);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Polling for open rounds has stopped.")]
    private partial void LogStopped();
}
