using System.Runtime.InteropServices;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>Sampled rows of consecutive windows, in the order of those windows.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrafficBlock")]
public sealed record TrafficBlock
{
    /// <summary>The rows, one after the other, as 32-bit floats.</summary>
    [Id(0)]
    public ReadOnlyMemory<byte> Values { get; init; }

    /// <summary>The position among all blocks that have joined the history.</summary>
    [Id(1)]
    public int Number { get; init; }

    /// <summary>The inputs that had an alert during these windows.</summary>
    [Id(2)]
    public int[] Faulty { get; init; } = [];

    internal int CountRows(int columns) => Values.Length / (columns * sizeof(float));

    internal double[] ReadColumn(int column, int columns)
    {
        var all = MemoryMarshal.Cast<byte, float>(Values.Span);
        var values = new double[CountRows(columns)];
        for (var row = 0; row < values.Length; row++)
            values[row] = all[(row * columns) + column];
        return values;
    }

    internal static TrafficBlock Of(double[][] columns, int number)
    {
        var values = new float[columns.Length * columns[0].Length];
        for (var i = 0; i < values.Length; i++)
            values[i] = (float)columns[i % columns.Length][i / columns.Length];
        return new() { Values = MemoryMarshal.AsBytes<float>(values).ToArray(), Number = number };
    }
}
