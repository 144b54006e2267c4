using OrleansMl.Sockets;

namespace OrleansMl.Gateway.Tests.Sockets;

public sealed class LoopSpinTimeTests
{
    [Fact]
    public void It_looks_each_time_while_that_pays()
    {
        var patience = new LoopSpinTime();
        for (var now = 0L; now < 100; now++)
        {
            Assert.True(patience.Begin(now));
            patience.RecordHit();
        }
    }

    [Fact]
    public void It_looks_for_as_long_as_it_says()
    {
        var patience = new LoopSpinTime();

        Assert.True(patience.Begin(7));

        Assert.True(patience.ShouldSpin(7 + LoopSpinTime.Longest - 1));
        Assert.False(patience.ShouldSpin(7 + LoopSpinTime.Longest));
    }

    [Fact]
    public void In_vain_it_looks_ever_more_rarely_down_to_one_time_in_64()
    {
        var patience = new LoopSpinTime();

        var gaps = new int[9];
        for (var i = 0; i < gaps.Length; i++)
            gaps[i] = SleepsBeforeALookInVain(ref patience);

        Assert.Equal([0, 1, 3, 7, 15, 31, 63, 63, 63], gaps);
    }

    [Fact]
    public void One_event_in_time_makes_it_look_each_time_again()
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
