using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Features;

/// <summary>Reports stale feature views in the log, in metrics and on the <c>alerts</c> topic.</summary>
internal sealed partial class FeatureNotices(
    IEventPublisher publisher,
    IProjects projects,
    TimeProvider time,
    ILogger<FeatureNotices> logger
)
{
    private const string Topic = "alerts";

    /// <summary>Publishes a staleness change. Returns false if it must be retried. Duplicates produce one event.</summary>
    public async Task<bool> TryPublishAsync(PublishedView view, bool isStale)
    {
        var change = isStale ? "raised" : "cleared";
        var newest = view.Facts?.Newest;
        var topic = projects.QualifyLike(view.Name, Topic);
        try
        {
            await publisher.EnsureTopicAsync(topic, TopicSpec.Default, CancellationToken.None);
            await publisher.PublishAsync(
                topic,
                [
                    new EventMessage
                    {
                        Id = $"{change}/{view.Id}/{newest?.ToUnixTimeMilliseconds():x}",
                        Key = view.Name,
                        Type = $"alert.{change}",
                        Data = JsonSerializer.SerializeToUtf8Bytes(
                            new
                            {
                                Rule = "stale",
                                FeatureView = view.Id,
                                Newest = newest,
                                view.StaleAfter,
                                At = time.GetUtcNow(),
                            },
                            ContractsJson.Options
                        ),
                    },
                ],
                CancellationToken.None
            );
        }
        catch (ConflictException inTrash)
        {
            // A topic in the trash has no consumers, and waiting for it would also hold back the log.
            LogNotifyFailed(inTrash, view.Id);
        }
        catch (Exception error)
        {
            LogNotifyFailed(error, view.Id);
            return false;
        }
        FeatureTelemetry.Alerts.Add(1, GrainTelemetry.Tag("change", change));
        LogChange(change, view.Id, newest);
        return true;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Alert {Change}: the newest data of feature view {View} is from {Newest}."
    )]
    private partial void LogChange(string change, string view, DateTimeOffset? newest);

    [LoggerMessage(
        LogLevel.Warning,
        "Feature view {View} became stale or fresh again, but the alert could not be published; will retry."
    )]
    private partial void LogNotifyFailed(Exception error, string view);
}
