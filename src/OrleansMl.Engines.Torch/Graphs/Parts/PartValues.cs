namespace OrleansMl.Engines.Torch.Graphs.Parts;

/// <summary>
/// The values in a program's slots, for each part of a batch. A value may be one object that all parts share, or be joined and split
/// when it is first needed in the other form.
/// </summary>
/// <param name="held">The constants and parameters, by slot.</param>
internal sealed class PartValues(GraphValue?[] held) : IDisposable
{
    private readonly List<GraphValue?[]> _parts =
    [
        [.. held],
    ];
    private readonly JoinedParts?[] _joined = new JoinedParts?[held.Length];

    /// <summary>The number of parts in the current run.</summary>
    public int Count { get; private set; }

    /// <summary>One part's value. Setting it frees nothing.</summary>
    public GraphValue? this[int part, int slot]
    {
        get
        {
            if (_parts[part][slot] is null && _joined[slot] is { } joined)
            {
                foreach (var (i, value) in joined.Split().Index())
                    _parts[i][slot] = value;
            }
            return _parts[part][slot];
        }
        set => _parts[part][slot] = value;
    }

    /// <summary>Prepares a run.</summary>
    public void Begin(int parts)
    {
        Count = parts;
        while (_parts.Count < parts)
            _parts.Add([.. held]);
    }

    /// <summary>Frees the joined forms of inputs and stable values, which may differ in the next run.</summary>
    public void End()
    {
        for (var slot = 0; Count > 1 && slot < _joined.Length; slot++)
            SetJoined(slot, joined: null);
    }

    /// <summary>Returns whether all parts have the same object.</summary>
    public bool IsShared(int slot) =>
        _joined[slot] is null
        && Enumerable.Range(1, Count - 1).All(part => _parts[part][slot] == _parts[0][slot]);

    /// <summary>Returns a slot's joined form if it exists.</summary>
    public JoinedParts? FindJoined(int slot) => _joined[slot];

    /// <summary>Returns the shape of a part's tensor without splitting it.</summary>
    public long[] ShapeOf(int part, int slot) =>
        _joined[slot]?.ShapeOf(part) ?? _parts[part][slot]!.Shape;

    /// <summary>Returns a slot's tensors, joined along their first <paramref name="rank"/> dimensions.</summary>
    public JoinedParts Join(int slot, int rank)
    {
        if (_joined[slot]?.Rank != rank)
            SetJoined(
                slot,
                JoinedParts.Of(
                    [.. Enumerable.Range(0, Count).Select(part => this[part, slot]!)],
                    rank
                )
            );
        return _joined[slot]!;
    }

    /// <summary>Takes ownership of a slot's joined form.</summary>
    public void SetJoined(int slot, JoinedParts? joined)
    {
        _joined[slot]?.Value.Dispose();
        _joined[slot] = joined;
    }

    /// <summary>Frees a slot's value in all forms.</summary>
    public void Free(int slot)
    {
        SetJoined(slot, joined: null);
        for (var part = 0; part < Count; part++)
        {
            _parts[part][slot]?.Dispose();
            _parts[part][slot] = null;
        }
    }

    public void Dispose()
    {
        foreach (var value in _parts.SelectMany(values => values))
            value?.Dispose();
    }
}
