using CsCheck;
using OrleansMl.Federated.Core.Rounds.Screening;

namespace OrleansMl.Federated.Tests.Rounds.Screening;

public sealed class ReputationTests
{
    [Fact]
    public void A_device_is_barred_at_exactly_the_allowed_number_of_rejections_within_30_days() =>
        Gen.Select(Gen.Int[1, 10], Gen.Int[0, 29].Array[9])
            .Seeded()
            .Sample(
                (allowed, days) =>
                {
                    // Kept as the database keeps it.
                    var reputation = 1f;
                    var last = 0;
                    foreach (var day in days.Order().Take(allowed - 1))
                    {
                        reputation = (float)Reputation.After(reputation, day - last, 1);
                        last = day;
                        Assert.False(Reputation.IsBarred(reputation, allowed));
                    }
                    reputation = (float)Reputation.After(reputation, 29 - last, 1);

                    Assert.True(Reputation.IsBarred(reputation, allowed));
                }
            );

    [Fact]
    public void One_rejection_in_30_days_never_bars_a_device_that_may_have_two()
    {
        var reputation = 1.0;
        for (var month = 0; month < 100; month++)
        {
            reputation = Reputation.After(reputation, 30, 1);
            Assert.False(Reputation.IsBarred(reputation, 2));
        }
    }

    [Fact]
    public void A_reputation_recovers_over_time()
    {
        var reputation = Reputation.After(1, 0, 2);

        Assert.Equal(1.0 / 3, reputation, 1e-12);
        Assert.Equal(0.5, Reputation.After(reputation, 30, 0), 1e-12);
        Assert.Equal(1, Reputation.After(reputation, 90, 0));
    }
}
