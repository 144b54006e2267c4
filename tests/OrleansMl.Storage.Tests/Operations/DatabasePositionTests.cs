using OrleansMl.Contracts.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class DatabasePositionTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(11, "1", false, null)]
    [InlineData(10, "2", true, null)]
    [InlineData(10, null, false, null)]
    [InlineData(10, "2", false, false)]
    [InlineData(9, "2", true, true)]
    [InlineData(9, "1", false, true)]
    public void A_lost_heartbeat_proves_a_rollback_and_an_asynchronous_promotion_suggests_one(
        long beat,
        string? timeline,
        bool wasSynchronous,
        bool? isCertain
    )
    {
        var earlier = At(10) with { IsSynchronous = wasSynchronous };

        var rollback = (At(beat) with { Timeline = timeline }).FindRollbackSince(
            earlier,
            Noon.AddMinutes(1)
        );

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
