using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Core.Tests.Flows;

public sealed class FlowTriggerTests
{
    private static readonly AlertSnapshot OwnRule = new()
    {
        Id = "1",
        Model = "late",
        Version = 1,
        Rule = "slow",
        Measure = WatchMeasure.Psi,
        Value = 1,
        Bound = 0,
        RaisedAt = DateTimeOffset.UnixEpoch,
    };

    private static readonly AlertSnapshot Drift = OwnRule with { Rule = DefaultAlerts.InputDrift };
    private static readonly AlertSnapshot Quality = OwnRule with { Kind = AlertKinds.Quality };

    [Fact]
    public void By_default_rules_quality_and_raised_drift_alerts_start_a_flow_but_silent_drift_and_bad_data_do_not()
    {
        var trigger = new FlowTrigger { Alert = "late" };

        Assert.True(trigger.IsStartedBy(OwnRule));
        Assert.True(trigger.IsStartedBy(Quality));
        Assert.True(trigger.IsStartedBy(Drift));
        Assert.False(trigger.IsStartedBy(DefaultAlerts.Silence(Drift)));
        Assert.False(trigger.IsStartedBy(OwnRule with { Kind = AlertKinds.Labels }));
    }

    [Fact]
    public void The_kind_drift_includes_silent_drift_and_only_the_listed_kinds_count()
    {
        var trigger = new FlowTrigger { Alert = "late", Kinds = [AlertTriggerKind.Drift] };

        Assert.True(trigger.IsStartedBy(DefaultAlerts.Silence(Drift)));
        Assert.False(trigger.IsStartedBy(OwnRule));
        Assert.False(trigger.IsStartedBy(Quality));
    }
}
