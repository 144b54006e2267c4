namespace OrleansMl.Console.Charts;

/// <summary>Places the boxes of an acyclic graph in columns from left to right, each to the right of those it needs.</summary>
internal sealed class GraphLayout
{
    private const int Across = 44;
    private const int Down = 14;
    private const int Edge = 4;
    private readonly (int Width, int Height) _box;

    /// <summary>Computes the places.</summary>
    /// <param name="nodes">At least one node, each with the nodes that it needs, in the order of the rows.</param>
    /// <param name="box">The size of a box.</param>
    /// <param name="isCompact">Whether a node that needs nothing stands next to its first user, which shortens edges.</param>
    public GraphLayout(
        IReadOnlyList<(string Name, IReadOnlyList<string> Needs)> nodes,
        (int Width, int Height) box,
        bool isCompact = false
    )
    {
        _box = box;
        var needs = nodes.ToDictionary(node => node.Name, node => node.Needs);
        var depths = new Dictionary<string, int>();
        foreach (var column in nodes.GroupBy(node => Column(node.Name), node => node.Name))
        {
            foreach (var (row, name) in column.Index())
                Places[name] = (
                    Edge + (column.Key * (box.Width + Across)),
                    Edge + (row * (box.Height + Down))
                );
        }

        int Column(string name) =>
            isCompact && needs[name].Count == 0
                ? nodes
                    .Where(node => node.Needs.Contains(name))
                    .Select(node => Depth(node.Name) - 1)
                    .DefaultIfEmpty()
                    .Min()
                : Depth(name);

        int Depth(string name)
        {
            // The provisional entry ends the recursion if the graph has a cycle after all.
            if (depths.TryAdd(name, 0))
                depths[name] = needs[name].Select(Depth).DefaultIfEmpty(-1).Max() + 1;
            return depths[name];
        }
    }

    /// <summary>The top left corner of each box.</summary>
    public Dictionary<string, (int X, int Y)> Places { get; } = [];

    public int Width => Places.Values.Max(place => place.X) + _box.Width + Edge;

    public int Height => Places.Values.Max(place => place.Y) + _box.Height + Edge;

    /// <summary>Returns the SVG path from one box's right side to another's left side.</summary>
    public string Line(string from, string to)
    {
        var (start, end) = (Places[from], Places[to]);
        var (x, y, half) = (start.X + _box.Width, _box.Height / 2, Across / 2);
        return $"M{x} {start.Y + y}C{x + half} {start.Y + y} {end.X - half} {end.Y + y} {end.X} {end.Y + y}";
    }
}
