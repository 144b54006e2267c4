using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Federated.Selection;

/// <summary>Feeds this silo's selector, if devices come to it: a call waits at the directory for the next book, and another follows at once when the selector runs short of a share.</summary>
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
    // Bounds the calls of a silo that sends away one device after the other.
    private static readonly TimeSpan ShortageGap = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FailureGap = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Every silo has the services of a gateway; a share of a round must not go where no device asks for it.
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
                if (await AskAsync(sink, seen, stoppingToken) is { } book)
                {
                    sink.Apply(book);
                    seen = book.Revision;
                    counts.Settle(book);
                }
                failed = false;
            }
            catch (Exception error)
            {
                // While the silo starts there is nobody to ask yet; the selector goes on with its last book.
                if (failed && !stoppingToken.IsCancellationRequested)
                    LogFailed(error);
                failed = true;
                await PauseAsync(FailureGap, stoppingToken);
            }
        }
    }

    /// <summary>The next book; null when the selector ran short meanwhile and should report again.</summary>
    private async Task<OfferBook?> AskAsync(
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
        // The directory ends this call when the next one comes; what it would have said, that one says.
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
            // The book came first.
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
