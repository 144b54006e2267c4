using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Services.Reports.Automatic;

/// <summary>Computes the short report of each new version, one at a time and with pauses, and submits deferred promotions.</summary>
internal sealed partial class AutomaticReports(
    NewVersions registered,
    IGrainFactory grains,
    ReportBuilder builder,
    ModelReports reports,
    IArtifactStore store,
    IProjects projects,
    IOptions<ReportOptions> options,
    TimeProvider time,
    ILogger<AutomaticReports> logger
) : BackgroundService
{
    /// <summary>How soon the work of a silo that died is found.</summary>
    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(30);

    /// <summary>How long a promotion may wait for its registration to complete.</summary>
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromDays(1);

    private readonly ReportOptions _options = options.Value;
    private readonly Channel<bool> _queued = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    private IReportQueueGrain Queue => grains.GetGrain<IReportQueueGrain>(IReportQueueGrain.Key);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(
            RepeatAsync(registered.Reader, EnqueueAsync, stoppingToken),
            _options.Automatic
                ? RepeatAsync(_queued.Reader, (_, stop) => ComputeQueuedAsync(stop), stoppingToken)
                : Task.CompletedTask
        );

    /// <summary>Runs a step whenever items arrive, and periodically. The items of a failed step are passed again.</summary>
    private async Task RepeatAsync<T>(
        ChannelReader<T> arrivals,
        Func<List<T>, CancellationToken, Task> step,
        CancellationToken stop
    )
    {
        List<T> items = [];
        var arrival = arrivals.WaitToReadAsync(stop).AsTask();
        using var timer = new PeriodicTimer(PollPeriod, time);
        var tick = timer.WaitForNextTickAsync(stop).AsTask();
        while (await await Task.WhenAny(arrival, tick))
        {
            while (arrivals.TryRead(out var item))
                items.Add(item);
            items.RemoveRange(0, Math.Max(0, items.Count - _options.QueueLimit));
            arrival = arrival.IsCompleted ? arrivals.WaitToReadAsync(stop).AsTask() : arrival;
            tick = tick.IsCompleted ? timer.WaitForNextTickAsync(stop).AsTask() : tick;

            try
            {
                await step(items, stop);
                items.Clear();
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                LogPostponed(error);
            }
        }
    }

    private async Task EnqueueAsync(List<ModelVersionId> versions, CancellationToken stop)
    {
        if (_options.Automatic && versions.Count > 0)
        {
            await Queue.AddAsync([.. versions], stop);
            _queued.Writer.TryWrite(true);
        }

        foreach (var promotion in await Queue.ListPromotionsAsync(stop))
        {
            if (await TrySubmitAsync(promotion, stop))
                await Queue.RemovePromotionAsync(promotion.Task, stop);
        }
    }

    /// <summary>Returns false if the submission is to be repeated later.</summary>
    private async Task<bool> TrySubmitAsync(DeferredPromotion promotion, CancellationToken stop)
    {
        Initiators.Set(promotion.Initiators);
        try
        {
            await grains.GetGrain<IWorkGrain>(promotion.Task).SubmitAsync(promotion.ToSpec(), stop);
            return true;
        }
        catch (OverloadedException)
        {
            return false;
        }
        catch (NotFoundException)
        {
            return time.GetUtcNow() - promotion.RegisteredAt > RegistrationTimeout;
        }
        catch (Exception error) when (WorkError.IsFinal(error))
        {
            LogNotPromoted(error, promotion.Version);
            return true;
        }
    }

    private async Task ComputeQueuedAsync(CancellationToken stop)
    {
        while (await Queue.TakeAsync(stop) is { } version)
        {
            var start = time.GetTimestamp();
            try
            {
                await ComputeAsync(version, stop);
            }
            catch (Exception error) when (WorkError.IsFinal(error))
            {
                LogSkipped(version, error.Message);
            }
            await Queue.CompleteAsync(version, stop);

            var pause = time.GetElapsedTime(start) * ((100.0 / _options.AutomaticTimePercent) - 1);
            await Task.Delay(pause, time, stop);
        }
    }

    private async Task ComputeAsync(ModelVersionId version, CancellationToken stop)
    {
        if (await reports.FindAsync(version, full: null, stop) is not null)
            return;

        var request = new ReportDocument { Model = $"{version}" };
        var subject = await ReportSubject.FindAsync(grains, request, stop);
        if (subject.Version.Lineage.Protects(subject.Dataset?.Id))
            throw new InvalidInputException(
                "its privacy guarantee would not cover a report on its training dataset"
            );
        if (subject.Dataset is { } dataset)
            projects.Require(
                version.Name,
                [ResourceUse.Read(Contracts.Trust.ResourceKind.Dataset, dataset.Id.Name)]
            );
        if (
            (await store.FindAsync(subject.Version.Onnx, stop))?.Bytes
            > _options.MaxAutomaticModelBytes
        )
            throw new InvalidInputException(
                $"the model's file is larger than the limit set by {ReportOptions.Section}:{nameof(ReportOptions.MaxAutomaticModelBytes)}"
            );

        var report = await builder.BuildAsync(
            subject,
            request,
            worker: null,
            _ => Task.CompletedTask,
            stop
        );
        await reports.StoreAsync(
            report,
            JsonSerializer.Serialize(new { model = request.Model }),
            replace: false,
            stop
        );
    }

    [LoggerMessage(LogLevel.Information, "{Version} gets no automatic report: {Reason}")]
    private partial void LogSkipped(ModelVersionId version, string reason);

    [LoggerMessage(LogLevel.Error, "The promotion of {Version} could not be submitted.")]
    private partial void LogNotPromoted(Exception error, ModelVersionId version);

    [LoggerMessage(
        LogLevel.Information,
        "Automatic reports were interrupted and will be tried again."
    )]
    private partial void LogPostponed(Exception error);
}
