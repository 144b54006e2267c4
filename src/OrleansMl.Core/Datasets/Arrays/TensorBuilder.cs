namespace OrleansMl.Core.Datasets.Arrays;

/// <summary>Collects the elements of nested lists, and checks that they form a tensor. It can be reused, and is not thread-safe.</summary>
public sealed class TensorBuilder
{
    private const int Unknown = -1;

    private readonly List<long> _integers = [];
    private readonly List<float> _floats = [];
    private readonly List<int> _shape = [];
    private readonly int[] _counts = new int[TensorCell.MaxRank];
    private bool _hasFloats;

    /// <summary>The number of open lists.</summary>
    public int Depth { get; private set; }

    /// <summary>The number of elements so far.</summary>
    public int Length => _floats.Count;

    /// <summary>Why the lists form no tensor, as a noun phrase; null if they do so far.</summary>
    public string? Problem { get; private set; }

    /// <summary>Records the first problem.</summary>
    public void Reject(string problem) => Problem ??= problem;

    /// <summary>Starts a list.</summary>
    public void Open()
    {
        if (Depth == TensorCell.MaxRank)
            Reject($"more than {TensorCell.MaxRank} dimensions");
        else if (Depth == _shape.Count && Length > 0)
            Reject("both numbers and lists in one list");
        if (Problem is not null)
            return;

        if (Depth > 0)
            _counts[Depth - 1]++;
        if (Depth == _shape.Count)
            _shape.Add(Unknown);
        _counts[Depth++] = 0;
    }

    /// <summary>Ends the innermost list.</summary>
    public void Close()
    {
        if (Problem is not null)
            return;

        var count = _counts[--Depth];
        if (_shape[Depth] != Unknown && _shape[Depth] != count)
            Reject($"inner lists of different lengths ({_shape[Depth]} and {count})");
        _shape[Depth] = count;
    }

    /// <summary>Adds an integer.</summary>
    public void Add(long value)
    {
        _integers.Add(value);
        AddElement(value);
    }

    /// <summary>Adds a number, which makes all elements floats.</summary>
    public void Add(double value)
    {
        _hasFloats = true;
        if (!float.IsFinite((float)value))
            Reject(FormattableString.Invariant($"a list that contains {value}"));
        AddElement((float)value);
    }

    /// <summary>Returns the tensor, or null if there was a <see cref="Problem"/>.</summary>
    public TensorCell? Build() =>
        Problem is not null ? null
        : _hasFloats ? new TensorCell([.. _shape], _floats.ToArray())
        : new TensorCell([.. _shape], _integers.ToArray());

    /// <summary>Starts the next tensor.</summary>
    public void Reset()
    {
        _integers.Clear();
        _floats.Clear();
        _shape.Clear();
        Depth = 0;
        Problem = null;
        _hasFloats = false;
    }

    private void AddElement(float value)
    {
        if (Depth != _shape.Count)
            Reject("both numbers and lists in one list");
        if (Problem is not null)
            return;

        _counts[Depth - 1]++;
        _floats.Add(value);
    }
}
