using OrleansMl.Contracts.Operations;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class DatabasePositionTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(11, false, false, null)]
    [InlineData(9, false, true, null)]
    [InlineData(9, false, false, true)]
    [InlineData(10, true, true, true)]
    public void Only_a_lost_receipt_or_confirmed_heartbeat_makes_a_promotion_a_rollback(
        long beat,
        bool lacksCommits,
        bool wasSynchronous,
        bool? isCertain
    )
    {
        var earlier = At(10) with { IsSynchronous = wasSynchronous };

        var rollback = (
            At(beat) with
            {
                Timeline = "2",
                LacksCommits = lacksCommits,
            }
        ).FindRollbackSince(earlier, Noon.AddMinutes(1));

        Assert.Equal(isCertain, rollback?.IsCertain);
        Assert.Equal(isCertain is null ? null : Noon.AddSeconds(beat), rollback?.From);
    }

    [Fact]
    public void Another_silos_record_counts_once()
    {
        var recorded = At(12) with
        {
            Rollback = new DatabaseRollback { To = Noon, Description = "Lost." },
        };

        Assert.Equal(recorded.Rollback, recorded.FindRollbackSince(At(10), Noon.AddMinutes(1)));
        Assert.Null(recorded.FindRollbackSince(recorded, Noon.AddMinutes(1)));
    }

    private static DatabasePosition At(long beat) =>
        new(
            beat,
            Noon.AddSeconds(beat),
            "1",
            IsSynchronous: false,
            HighestDevice: 0,
            Rollback: null
        );
}
