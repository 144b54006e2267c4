using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace OrleansMl.Hosting.Operations;

/// <summary>Caches the latest health check failures, so that probes, status output and metrics can read them without running checks.</summary>
internal sealed partial class SiloCondition(ILogger<SiloCondition> logger) : IHealthCheckPublisher
{
    private volatile Dictionary<string, string> _problems = new Dictionary<string, string>();

    /// <summary>The failing checks and their descriptions.</summary>
    public IReadOnlyDictionary<string, string> Problems => _problems;

    /// <inheritdoc/>
    public Task PublishAsync(HealthReport report, CancellationToken cancellationToken)
    {
        var before = _problems;
        _problems = report
            .Entries.Where(entry => entry.Value.Status != HealthStatus.Healthy)
            .ToDictionary(
                entry => entry.Key,
                entry => entry.Value.Description ?? entry.Value.Status.ToString()
            );
        foreach (var check in report.Entries.Keys)
        {
            var found = _problems.TryGetValue(check, out var problem);
            SiloTelemetry.Problems.Record(
                found ? 1 : 0,
                new KeyValuePair<string, object?>("check", check)
            );
            if (found && !before.ContainsKey(check))
                LogBegan(check, problem!);
            else if (!found && before.ContainsKey(check))
                LogEnded(check);
        }
        return Task.CompletedTask;
    }

    [LoggerMessage(LogLevel.Warning, "Health: {Check}: {Problem}")]
    private partial void LogBegan(string check, string problem);

    [LoggerMessage(LogLevel.Information, "Health: {Check} has recovered")]
    private partial void LogEnded(string check);
}
