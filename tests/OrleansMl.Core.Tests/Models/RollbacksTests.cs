using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Tests.Models;

public sealed class RollbacksTests
{
    /// <summary>A move is the first letter of an alias and a version.</summary>
    [Theory]
    [InlineData("c1 c2 c3", "")]
    [InlineData("c1 c3 c5 c1", "3 5")]
    [InlineData("c1 c3 c5 c3 c6", "5")]
    [InlineData("c1 c3 c1 c3", "")]
    [InlineData("c1 p3 p2", "")]
    [InlineData("p1 p3 p2", "3")]
    public void A_move_back_rolls_back_the_versions_that_it_passes(string moves, string expected)
    {
        var history = moves
            .Split(' ')
            .Select(
                (move, minute) =>
                    new AliasChange
                    {
                        Alias = move[0] == 'c' ? "champion" : "production",
                        To = move[1] - '0',
                        At = DateTimeOffset.UnixEpoch.AddMinutes(minute),
                    }
            );
        var model = new ModelSnapshot
        {
            Name = "m",
            LatestVersion = 9,
            Aliases = new Dictionary<string, int>(),
            History = [.. history.Reverse()],
        };

        var versions = Rollbacks.ByVersion(
            model,
            new TrafficSnapshot { Model = "m", Experiment = 0 }
        );

        Assert.Equal(
            expected,
            string.Join(' ', versions.Where(each => each.Value).Select(each => each.Key).Order())
        );
    }
}
