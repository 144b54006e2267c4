using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Tests.Monitoring;

/// <summary>The versions of continuous training come and go faster than a fault of the requests.</summary>
public sealed class LastingAlertTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly ModelWatchState Alerted = new()
    {
        Alerts =
        [
            DiagnosedAlerts.Create(new("churn", 1), AlertKinds.Input, "unit_change.0", Now, Now),
        ],
        Versions =
        [
            new()
            {
                Version = 1,
                Profile = "first",
                Since = Now,
            },
        ],
    };

    [Fact]
    public void More_versions_than_are_tracked_do_not_clear_an_alert()
    {
        var options = new WatchOptions();

        var state = Enumerable.Range(2, 2 * options.VersionsPerModel).Aggregate(Alerted, Close);

        Assert.Null(Assert.Single(state.Alerts).ClearedAt);
        Assert.Equal(options.VersionsPerModel, state.Versions.Count);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void A_version_takes_over_the_alerts_of_one_without_requests(bool isBusy, int owner)
    {
        var state = MonitoringWindowClosing.InheritInputAlerts(Close(Alerted, 2), 2, _ => isBusy);

        var alert = Assert.Single(state.Alerts);
        Assert.Equal((owner, null), (alert.Version, alert.ClearedAt));
        Assert.Empty(state.Unpublished);
    }

    private static ModelWatchState Close(ModelWatchState state, int version)
    {
        var policy = new WatchPolicy();
        var profile = ProfileBuilder.Build(
            new ModelVersionSnapshot
            {
                Id = new("churn", version),
                Onnx = default,
                Signature = new()
                {
                    Inputs = [],
                    Outputs = [],
                    Task = "binary",
                },
                Lineage = new(),
            },
            null,
            policy
        );
        var window = new WindowCounts
        {
            Window = profile.WindowOf(Now),
            Calls = 1,
            Rows = 1,
            Features = [],
        };
        return MonitoringWindowClosing.Close(state, profile, policy, version, [window], Now, new());
    }
}
