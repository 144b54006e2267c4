namespace OrleansMl.Console.Charts;

/// <summary>
/// Places the boxes of an acyclic graph in columns from left to right, each to the right of those it needs. An edge that skips
/// a column gets a row of its own there, so that it never runs behind a box.
/// </summary>
internal sealed class GraphLayout
{
    private const int Across = 44;
    private const int Down = 14;
    private const int Edge = 4;
    private readonly (int Width, int Height) _box;
    private readonly Dictionary<string, int> _columns = [];

    // The row of a node in its own column, and of its outgoing edges in the columns that they cross.
    private readonly Dictionary<(string Name, int Column), int> _rows = [];

    /// <summary>Computes the places.</summary>
    /// <param name="nodes">At least one node, each with the nodes that it needs.</param>
    /// <param name="box">The size of a box.</param>
    public GraphLayout(
        IReadOnlyList<(string Name, IReadOnlyList<string> Needs)> nodes,
        (int Width, int Height) box
    )
    {
        _box = box;
        var needs = nodes.ToDictionary(node => node.Name, node => node.Needs);
        var last = nodes.Max(node => ColumnOf(node.Name, needs));
        for (var column = 0; column <= last; column++)
            PlaceColumn(column, nodes);

        Places = _columns.ToDictionary(
            node => node.Key,
            node => (X(node.Value), Y(_rows[(node.Key, node.Value)]))
        );
    }

    /// <summary>The top left corner of each box.</summary>
    public IReadOnlyDictionary<string, (int X, int Y)> Places { get; }

    public int Width => X(_columns.Values.Max()) + _box.Width + Edge;

    public int Height => Y(_rows.Values.Max()) + _box.Height + Edge;

    /// <summary>Returns the SVG path from one box's right side to another's left side.</summary>
    public string Line(string from, string to)
    {
        var first = _columns[from];
        var last = _columns[to];
        var curves = Enumerable
            .Range(first + 1, Math.Max(0, last - first))
            .Select(column =>
            {
                var x = X(column);
                var before = Middle(from, column - 1);
                var y = Middle(column == last ? to : from, column);
                return $"H{x - Across}C{x - (Across / 2)} {before} {x - (Across / 2)} {y} {x} {y}";
            });
        return $"M{X(first) + _box.Width} {Middle(from, first)}{string.Concat(curves)}";
    }

    private int ColumnOf(string name, Dictionary<string, IReadOnlyList<string>> needs)
    {
        // The provisional entry ends the recursion if the graph has a cycle after all.
        if (_columns.TryAdd(name, 0))
            _columns[name] =
                needs[name].Select(need => ColumnOf(need, needs)).DefaultIfEmpty(-1).Max() + 1;
        return _columns[name];
    }

    /// <summary>Orders a column by the rows that its edges come from, which keeps them from crossing.</summary>
    private void PlaceColumn(
        int column,
        IReadOnlyList<(string Name, IReadOnlyList<string> Needs)> nodes
    )
    {
        var boxes = nodes
            .Where(node => _columns[node.Name] == column)
            .Select(node =>
                (node.Name, Row: node.Needs.Select(RowBefore).DefaultIfEmpty().Average())
            );
        var crossing = nodes
            .Where(node => _columns[node.Name] > column)
            .SelectMany(node => node.Needs)
            .Where(need => _columns[need] < column)
            .Distinct()
            .Select(need => (Name: need, Row: (double)RowBefore(need)));
        foreach (
            var (row, item) in boxes.Concat(crossing).OrderBy(item => item.Row).ToList().Index()
        )
            _rows[(item.Name, column)] = row;

        int RowBefore(string name) => _rows.GetValueOrDefault((name, column - 1));
    }

    private int X(int column) => Edge + (column * (_box.Width + Across));

    private int Y(int row) => Edge + (row * (_box.Height + Down));

    private int Middle(string name, int column) => Y(_rows[(name, column)]) + (_box.Height / 2);
}
