using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>
/// A sample of a model's sound requests, which takes the place of reference rows. Versions with the same inputs share it. It identifies
/// nobody: identifiers and dates are zeros, and only frequent categories keep their hashes.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficHistory")]
public sealed record TrafficHistory
{
    // It is written with each change of the model's monitoring state.
    private const int MaxValues = 1 << 16;
    private const int MinRows = 2_048;
    private const int MaxRows = 8_192;

    /// <summary>The <see cref="SamplePlan.Layout"/> of its rows.</summary>
    [Id(0)]
    public required string Layout { get; init; }

    /// <summary>Blocks from the whole time since the first request, oldest first.</summary>
    [Id(1)]
    public TrafficBlock[] Blocks { get; init; } = [];

    /// <summary>For each input, the hashes of its frequent categories in the order of their first occurrence.</summary>
    [Id(2)]
    public int[][] Categories { get; init; } = [];

    /// <summary>How many blocks have joined without a fault in any input.</summary>
    [Id(3)]
    public int SoundBlocks { get; init; }

    /// <summary>How many blocks have joined.</summary>
    public int CountJoined() => Blocks is [.., var last] ? last.Number + 1 : 0;

    /// <summary>Checks whether an input has ever had a value.</summary>
    public bool HasValues(int column) =>
        Array.Exists(Blocks, block =>
            Array.Exists(block.ReadColumn(column, Categories.Length), double.IsFinite)
        );

    /// <summary>Returns the history with another block, and without those that fit no longer.</summary>
    internal TrafficHistory Add(double[][] columns)
    {
        List<TrafficBlock> blocks = [.. Blocks, TrafficBlock.Of(columns, CountJoined())];
        var limit = Math.Clamp(MaxValues / columns.Length, MinRows, MaxRows);

        // The blocks stay evenly spread, so that they show every season however heavy the traffic is.
        while (blocks.Count > 2 && blocks.Sum(block => block.CountRows(columns.Length)) > limit)
            blocks.RemoveAt(
                Enumerable
                    .Range(1, blocks.Count - 2)
                    .MinBy(i => blocks[i + 1].Number - blocks[i - 1].Number)
            );
        return this with { Blocks = [.. blocks] };
    }
}
