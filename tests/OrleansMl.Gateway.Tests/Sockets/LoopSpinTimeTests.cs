using OrleansMl.Sockets;

namespace OrleansMl.Gateway.Tests.Sockets;

public sealed class LoopSpinTimeTests
{
    [Fact]
    public void The_loop_spins_every_time_while_spinning_succeeds()
    {
        var patience = new LoopSpinTime();
        for (var now = 0L; now < 100; now++)
        {
            Assert.True(patience.Begin(now));
            patience.RecordHit();
        }
    }

    [Fact]
    public void The_loop_spins_for_at_most_the_maximum_time()
    {
        var patience = new LoopSpinTime();

        Assert.True(patience.Begin(7));

        Assert.True(patience.ShouldSpin(7 + LoopSpinTime.Longest - 1));
        Assert.False(patience.ShouldSpin(7 + LoopSpinTime.Longest));
    }

    [Fact]
    public void Unsuccessful_spinning_backs_off_to_once_in_64_times()
    {
        var patience = new LoopSpinTime();

        var gaps = new int[9];
        for (var i = 0; i < gaps.Length; i++)
            gaps[i] = SleepsBeforeALookInVain(ref patience);

        Assert.Equal([0, 1, 3, 7, 15, 31, 63, 63, 63], gaps);
    }

    [Fact]
    public void One_event_during_a_spin_resets_the_backoff()
    {
        var patience = new LoopSpinTime();
        for (var i = 0; i < 9; i++)
            SleepsBeforeALookInVain(ref patience);
        while (!patience.Begin(0)) { }

        patience.RecordHit();

        Assert.True(patience.Begin(0));
    }

    private static int SleepsBeforeALookInVain(ref LoopSpinTime patience)
    {
        var sleeps = 0;
        while (!patience.Begin(0))
            sleeps++;
        Assert.False(patience.ShouldSpin(LoopSpinTime.Longest));
        return sleeps;
    }
}
