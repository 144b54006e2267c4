using OrleansMl.Console.Lineage;
using OrleansMl.Contracts.Lineage;

namespace OrleansMl.Console.Tests.Lineage;

public sealed class LineageBranchTests
{
    private const int Versions = 30;

    // Each day's rows are appended, and each model version continues from the one before.
    private static readonly List<LineageNode> Nodes = LineageNode.Of(
        [
            .. Enumerable
                .Range(1, Versions)
                .SelectMany(day =>
                    new[]
                    {
                        Step($"data/days@{day}", $"file/{day}", $"data/days@{day - 1}"),
                        Step($"model/churn@{day}", $"data/days@{day}", $"model/churn@{day - 1}"),
                    }
                ),
        ],
        mayRead: _ => true
    );

    [Fact]
    public void A_long_history_opens_with_the_direct_sources_and_has_one_box_per_resource_behind_them()
    {
        var sources = LineageBranch.Of($"model/churn@{Versions}", Nodes, isUpstream: true);

        Assert.Equal(
            ["days@30", "churn@29"],
            sources.Select(branch => Assert.Single(branch.Nodes).Title)
        );
        var earlier = sources[1].Branches.Single(branch => branch.Nodes[0].GroupTitle == "churn");
        Assert.Equal(
            Enumerable.Range(1, 28).Reverse(),
            earlier.Nodes.Select(node => node.Version!.Value)
        );
        Assert.Equal(
            Nodes.Select(node => node.Id).Order(),
            Flatten(sources)
                .SelectMany(branch => branch.Nodes, (_, node) => node.Id)
                .Append("model/churn@30")
                .Distinct()
                .Order()
        );
        Assert.InRange(Flatten(sources).Count(), 2, 10);
    }

    private static IEnumerable<LineageBranch> Flatten(IEnumerable<LineageBranch> branches) =>
        branches.SelectMany(branch => Flatten(branch.Branches).Prepend(branch));

    private static Derivation Step(string made, params string[] inputs) =>
        new()
        {
            Made = made,
            Operation = "step",
            Hash = made,
            Inputs = Array.FindAll(inputs, input =>
                !input.EndsWith("@0", StringComparison.Ordinal)
            ),
        };
}
