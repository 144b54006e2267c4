namespace OrleansMl.Updates.Tasks;

/// <summary>A labeled range of a text. Offsets count Unicode code points, as Python's strings do.</summary>
/// <param name="Start">The offset of its first character.</param>
/// <param name="End">The offset after its last character.</param>
/// <param name="Label">Its entity type.</param>
public sealed record TextSpan(int Start, int End, string Label)
{
    /// <summary>The characters of the range, if they are known.</summary>
    public string? Text { get; init; }

    /// <summary>For a prediction: the mean probability of its words' tags, 0 to 1.</summary>
    public double? Score { get; init; }
}
