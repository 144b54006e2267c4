using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds;

namespace OrleansMl.Federated.Tests.Rounds;

public sealed class RoundTransitionsTests
{
    [Fact]
    public void A_round_only_advances_and_can_fail_until_it_is_complete()
    {
        RoundPhase[] way =
        [
            RoundPhase.Open,
            RoundPhase.Sealing,
            RoundPhase.Combining,
            RoundPhase.Registering,
            RoundPhase.Done,
        ];

        foreach (var from in Enum.GetValues<RoundPhase>())
        foreach (var to in Enum.GetValues<RoundPhase>())
        {
            var next =
                Array.IndexOf(way, to) == Array.IndexOf(way, from) + 1 && from != RoundPhase.Failed;
            var unregistered = (from, to) == (RoundPhase.Combining, RoundPhase.Done);
            var fails =
                to == RoundPhase.Failed && from is not (RoundPhase.Done or RoundPhase.Failed);
            Assert.Equal(next || unregistered || fails, RoundTransitions.MayFollow(from, to));
        }
    }

    [Fact]
    public void A_finished_job_does_not_change_unless_an_unsuccessful_one_is_resumed()
    {
        foreach (var from in Enum.GetValues<FederatedJobPhase>())
        foreach (var to in Enum.GetValues<FederatedJobPhase>())
            if (RoundTransitions.IsEnded(from))
                Assert.Equal(
                    from != FederatedJobPhase.Succeeded && to == FederatedJobPhase.Preparing,
                    RoundTransitions.MayFollow(from, to)
                );

        Assert.True(
            RoundTransitions.MayFollow(FederatedJobPhase.Paused, FederatedJobPhase.Running)
        );
        Assert.False(
            RoundTransitions.MayFollow(FederatedJobPhase.Paused, FederatedJobPhase.Succeeded)
        );
    }
}
