namespace OrleansMl.Core.Datasets.Lakes;

public sealed class RowSetBuilder
{
    private readonly List<byte> _bits = [];

    /// <summary>The number of calls to <see cref="Add"/>.</summary>
    public long Count { get; private set; }

    public void Add(long row)
    {
        RowSet.Add(_bits, row);
        Count++;
    }

    public RowSet ToSet() => new(_bits.ToArray());
}
