using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using static System.FormattableString;

namespace OrleansMl.Services.Monitoring;

/// <summary>Reports alerts in the log, in metrics and on the <c>alerts</c> topic, where they can trigger retraining.</summary>
internal sealed partial class AlertNotices(
    IProjects projects,
    ILogger<AlertNotices> logger,
    IEventPublisher? publisher = null
)
{
    /// <summary>The default project's topic. Other projects have their own, with their prefix.</summary>
    public const string Topic = "alerts";

    /// <summary>Publishes the notifications. Returns false if they must be retried. Duplicates are dropped by event ID.</summary>
    public async Task<bool> TryPublishAsync(
        string model,
        IReadOnlyList<AlertNotice> notices,
        CancellationToken cancellationToken
    )
    {
        notices = [.. notices.Where(notice => !DefaultAlerts.IsSilent(notice.Alert))];
        if (publisher is not null && notices.Count > 0)
        {
            try
            {
                var topic = projects.QualifyLike(model, Topic);
                await publisher.EnsureTopicAsync(topic, TopicSpec.Default, cancellationToken);
                await publisher.PublishAsync(
                    topic,
                    [.. notices.Select(notice => Event(model, notice))],
                    cancellationToken
                );
            }
            catch (ConflictException inTrash)
            {
                // A topic in the trash has no consumers, and waiting for it would also hold back the log.
                LogNotPublished(inTrash, notices.Count, model);
            }
            catch (Exception error)
            {
                LogNotPublished(error, notices.Count, model);
                return false;
            }
        }
        foreach (var notice in notices)
        {
            var alert = notice.Alert;
            var change = notice.Change;
            WatchTelemetry.Alerts.Add(1, GrainTelemetry.Tag("change", change));
            if (alert.Kind is not null)
                LogDiagnosis(
                    change,
                    alert.Severity!,
                    Invariant($"{alert.Model}@{alert.Version}"),
                    $"{alert.Message} {AlertText.DescribeEffect(alert)}".TrimEnd()
                );
            else
                LogAlert(
                    change,
                    alert.Rule,
                    Invariant($"{alert.Model}@{alert.Version}"),
                    alert.Metric ?? alert.Measure.ToString(),
                    alert.Feature ?? "",
                    alert.Value,
                    alert.Bound
                );
        }
        return true;
    }

    private static EventMessage Event(string model, AlertNotice notice)
    {
        var change = notice.Change;
        return new EventMessage
        {
            Id =
                $"{change}/{notice.Alert.Id}@{notice.Alert.RaisedAt.ToUnixTimeMilliseconds():x}/{model}",
            // Keying by model preserves the order of its alerts.
            Key = model,
            Type = $"alert.{change}",
            Data = JsonSerializer.SerializeToUtf8Bytes(notice.Alert, ContractsJson.Options),
        };
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Alert {Change}: rule {Rule} of {Version}, {Measure} {Feature} is {Value:G4}, threshold {Bound:G4}."
    )]
    private partial void LogAlert(
        string change,
        string rule,
        string version,
        string measure,
        string feature,
        double value,
        double bound
    );

    [LoggerMessage(LogLevel.Warning, "Alert {Change} ({Severity}) for {Version}: {Diagnosis}")]
    private partial void LogDiagnosis(
        string change,
        string severity,
        string version,
        string diagnosis
    );

    [LoggerMessage(
        LogLevel.Warning,
        "{Count} alerts of model {Model} could not be published; will retry."
    )]
    private partial void LogNotPublished(Exception error, int count, string model);
}
