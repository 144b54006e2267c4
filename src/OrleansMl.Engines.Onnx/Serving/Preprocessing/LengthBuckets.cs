namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Divides a batch into runs of similar sequence length, so that little time goes into padding.</summary>
internal static class LengthBuckets
{
    /// <summary>Larger runs are no faster per token, and their activations no longer fit into the CPU's caches.</summary>
    private const int MaxTokens = 1024;

    /// <summary>The fixed cost of one more run, expressed in tokens.</summary>
    private const int MaxPadding = 12;

    /// <summary>Returns the rows of each run.</summary>
    /// <param name="lengths">The number of tokens in each row.</param>
    /// <param name="maxRows">The row limit of one run.</param>
    /// <param name="scale">Multiplies the limits on tokens and padding.</param>
    public static IEnumerable<int[]> Of(int[] lengths, int maxRows, int scale = 1)
    {
        List<int> bucket = [];
        var tokens = 0;
        foreach (var row in Enumerable.Range(0, lengths.Length).OrderBy(row => lengths[row]))
        {
            var padded = bucket.Count * lengths[row];
            var isFull =
                bucket.Count == maxRows
                || padded + lengths[row] > MaxTokens * scale
                || padded - tokens > MaxPadding * scale;
            if (bucket.Count > 0 && isFull)
            {
                yield return [.. bucket];
                bucket.Clear();
                tokens = 0;
            }
            bucket.Add(row);
            tokens += lengths[row];
        }
        yield return [.. bucket];
    }
}
