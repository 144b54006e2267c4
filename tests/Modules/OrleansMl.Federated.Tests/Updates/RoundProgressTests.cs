using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Tests.Jobs;

namespace OrleansMl.Federated.Tests.Updates;

public sealed class RoundProgressTests
{
    // A round of three devices with a quorum of two.
    private static readonly RoundPlan Plan = RoundPlansTests.Plan(
        JobWorld.Spec("phones"),
        sampled: 3
    );
    private static readonly FederatedJobState Open = new()
    {
        Spec = JobWorld.Spec("phones"),
        Phase = FederatedJobPhase.Running,
        Round = Plan,
        RoundPhase = RoundPhase.Open,
    };
    private readonly FakeTimeProvider _time = new(Plan.OpenedAt);
    private readonly RoundProgress _progress;

    public RoundProgressTests()
    {
        _progress = new(_time);
        _progress.Reset();
    }

    [Fact]
    public void A_late_report_does_not_lower_the_count_of_a_leaf()
    {
        _progress.Count(leaf: 0, accepted: 2);
        _progress.Count(leaf: 0, accepted: 1);
        Assert.False(_progress.IsFull(Plan));

        _progress.Count(leaf: 1, accepted: 1);
        Assert.True(_progress.IsFull(Plan));
    }

    [Fact]
    public void A_database_outage_extends_the_deadline_once_by_its_length()
    {
        _progress.RecordDatabaseFailure();
        _time.Advance(TimeSpan.FromSeconds(40));
        Assert.True(_progress.RecordDatabaseSuccess(_time.GetUtcNow()));

        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.False(_progress.RecordDatabaseSuccess(_time.GetUtcNow()));
        Assert.Equal(Plan.Deadline.AddSeconds(40), _progress.Deadline(Open));
    }

    [Fact]
    public void A_failover_gives_a_round_below_its_quorum_one_more_period()
    {
        _progress.Recover(isOpen: true);
        _time.SetUtcNow(Plan.Deadline);

        Assert.True(_progress.TryExtend(Open, selected: Plan.Target));
        Assert.Equal(Plan.Deadline + Open.Spec!.Cohort.Deadline, _progress.Deadline(Open));
        Assert.False(_progress.TryExtend(Open, selected: Plan.Target));
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(2, false, false)]
    public void An_overdue_round_waits_unless_it_has_its_quorum_or_a_pause_is_pending(
        int accepted,
        bool isPausing,
        bool waits
    )
    {
        _progress.Count(leaf: 0, accepted);
        _time.SetUtcNow(Plan.Deadline);

        Assert.Equal(
            waits,
            _progress.TryExtend(Open with { PauseRequested = isPausing }, accepted)
        );
    }
}
