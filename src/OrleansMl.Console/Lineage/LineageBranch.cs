namespace OrleansMl.Console.Lineage;

/// <summary>A box of the lineage graph: one resource with its versions, and what lies behind them.</summary>
/// <param name="Nodes">The versions, newest first; at least one.</param>
/// <param name="Branches">The boxes that are one step further away.</param>
public sealed record LineageBranch(
    IReadOnlyList<LineageNode> Nodes,
    IReadOnlyList<LineageBranch> Branches
)
{
    /// <summary>Returns the direct neighbors of a node on one side, each with what lies behind it.</summary>
    /// <param name="current">The node's ID.</param>
    /// <param name="nodes">All nodes of that side.</param>
    /// <param name="isUpstream">Whether to follow the inputs instead of the uses.</param>
    internal static IReadOnlyList<LineageBranch> Of(
        string current,
        IReadOnlyList<LineageNode> nodes,
        bool isUpstream
    )
    {
        var byId = nodes.ToDictionary(node => node.Id, StringComparer.Ordinal);
        var edges = nodes.SelectMany(node => node.Inputs, (node, input) => (node.Id, Input: input));
        var neighbors = isUpstream
            ? edges.ToLookup(edge => edge.Id, edge => byId[edge.Input], StringComparer.Ordinal)
            : edges.ToLookup(edge => edge.Input, edge => byId[edge.Id], StringComparer.Ordinal);

        // Breadth first, so that a node that several paths reach is expanded once, where it is nearest.
        HashSet<string> expanded = [current];
        List<LineageBranch> roots = [];
        var pending = new Queue<(
            IEnumerable<string> Ids,
            string? Group,
            List<LineageBranch> Into
        )>([([current], null, roots)]);
        while (pending.TryDequeue(out var parent))
        {
            var next = parent.Ids.SelectMany(id => neighbors[id]).DistinctBy(node => node.Id);
            foreach (var group in next.GroupBy(node => node.Group, StringComparer.Ordinal))
            {
                var members = group.Key == parent.Group ? FollowVersions(group) : [.. group];
                if (members.Count == 0)
                    continue;

                List<LineageBranch> branches = [];
                parent.Into.Add(
                    new([.. members.OrderByDescending(node => node.Version)], branches)
                );
                pending.Enqueue(
                    ([.. members.Select(node => node.Id).Where(expanded.Add)], group.Key, branches)
                );
            }
        }

        return roots;

        // A chain of appends or warm starts becomes one box, instead of one level per version.
        List<LineageNode> FollowVersions(IGrouping<string, LineageNode> group)
        {
            var chain = group.Where(node => !expanded.Contains(node.Id)).ToList();
            var seen = chain.Select(node => node.Id).ToHashSet(StringComparer.Ordinal);
            for (var i = 0; i < chain.Count; i++)
                chain.AddRange(
                    neighbors[chain[i].Id]
                        .Where(node =>
                            node.Group == group.Key
                            && !expanded.Contains(node.Id)
                            && seen.Add(node.Id)
                        )
                );
            return chain;
        }
    }
}
