namespace OrleansMl.Cli.Serving;

/// <summary>Counts true against predicted labels.</summary>
internal sealed class ConfusionCounter
{
    private readonly List<string> _labels = [];
    private readonly Dictionary<string, int> _index = [];
    private readonly Dictionary<(int Truth, int Predicted), long> _counts = [];

    public ConfusionCounter(IEnumerable<string> labels)
    {
        foreach (var label in labels)
            Index(label);
    }

    /// <summary>The model's classes in order, followed by labels unknown to the model.</summary>
    public IReadOnlyList<string> Labels => _labels;

    public long Examples { get; private set; }

    public long Correct { get; private set; }

    public double Accuracy => Examples == 0 ? 0 : (double)Correct / Examples;

    /// <summary>Rows: true class; columns: predicted class.</summary>
    public IReadOnlyList<IReadOnlyList<long>> Matrix =>
        [
            .. _labels.Select(
                IReadOnlyList<long> (_, groundTruth) =>
                    [
                        .. _labels.Select(
                            (_, predicted) => _counts.GetValueOrDefault((groundTruth, predicted))
                        ),
                    ]
            ),
        ];

    public void Add(string groundTruth, string predicted)
    {
        var key = (Index(groundTruth), Index(predicted));
        _counts[key] = _counts.GetValueOrDefault(key) + 1;
        Examples++;
        if (key.Item1 == key.Item2)
            Correct++;
    }

    private int Index(string label)
    {
        if (!_index.TryGetValue(label, out var index))
        {
            index = _labels.Count;
            _index[label] = index;
            _labels.Add(label);
        }
        return index;
    }
}
