namespace OrleansMl.Updates.Tokenizers;

/// <summary>A trie over code points. Node 0 is the root.</summary>
internal sealed class PrefixTree
{
    private readonly Dictionary<(int Node, int Value), int> _children = [];
    private readonly List<int> _indexes = [-1];

    public void Add(CodePoint[] key, int index)
    {
        var node = 0;
        foreach (var point in key)
        {
            if (_children.TryAdd((node, point.Value), _indexes.Count))
            {
                _indexes.Add(-1);
            }

            node = _children[(node, point.Value)];
        }

        _indexes[node] = index;
    }

    /// <summary>Moves to a child, if it exists. <paramref name="index"/> identifies the key that ends there, or is -1.</summary>
    public bool TryStep(ref int node, CodePoint point, out int index)
    {
        var found = _children.TryGetValue((node, point.Value), out node);
        index = found ? _indexes[node] : -1;
        return found;
    }
}
