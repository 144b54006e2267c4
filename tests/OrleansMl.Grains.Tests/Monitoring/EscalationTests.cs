using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Tests.Monitoring;

public sealed class EscalationTests
{
    [Fact]
    public void An_alert_that_becomes_critical_is_announced_again_once()
    {
        var now = DateTimeOffset.UnixEpoch;
        var alert = DiagnosedAlerts.Create(
            new ModelVersionId("churn", 1),
            AlertKinds.Input,
            "x",
            now,
            now
        );
        var state = new ModelWatchState();

        foreach (
            var severity in new[]
            {
                AlertSeverities.Low,
                AlertSeverities.Warning,
                AlertSeverities.Critical,
                AlertSeverities.Critical,
            }
        )
            state = MonitoringWindowClosing.Apply(
                state,
                DiagnosedAlerts.Change(state.Alerts, [alert with { Severity = severity }], now),
                state.Alerts,
                new WatchOptions()
            );

        Assert.Equal(["raised", "escalated"], state.Unpublished.Select(notice => notice.Change));
    }
}
