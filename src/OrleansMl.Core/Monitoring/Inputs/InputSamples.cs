using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Reads and merges samples of rows.</summary>
public static class InputSamples
{
    public static int CountRows(InputSample? sample) =>
        (sample?.Priorities.Length ?? 0) / sizeof(int);

    /// <summary>Returns a uniform sample of the rows of all samples that fit the plan; null if there are none.</summary>
    public static InputSample? Merge(SamplePlan plan, params IEnumerable<InputSample?> samples)
    {
        var width = plan.Inputs.Count * sizeof(float);
        var kept = samples
            .OfType<InputSample>()
            .Where(sample => sample.Values.Length == CountRows(sample) * width)
            .SelectMany(sample =>
                MemoryMarshal
                    .Cast<byte, int>(sample.Priorities.Span)
                    .ToArray()
                    .Select(
                        (priority, row) =>
                            (Priority: priority, Values: sample.Values.Slice(row * width, width))
                    )
            )
            .OrderBy(row => row.Priority)
            .Take(plan.MaxRows)
            .ToList();
        if (kept.Count == 0)
            return null;

        var values = new byte[kept.Count * width];
        foreach (var (position, row) in kept.Index())
            row.Values.CopyTo(values.AsMemory(position * width));
        return new InputSample
        {
            Priorities = MemoryMarshal
                .AsBytes<int>([.. kept.Select(row => row.Priority)])
                .ToArray(),
            Values = values,
        };
    }

    /// <summary>Returns the values of each input.</summary>
    public static double[][] ToColumns(SamplePlan plan, InputSample sample)
    {
        var values = MemoryMarshal.Cast<byte, float>(sample.Values.Span);
        var columns = new double[plan.Inputs.Count][];
        for (var column = 0; column < columns.Length; column++)
        {
            columns[column] = new double[CountRows(sample)];
            for (var row = 0; row < columns[column].Length; row++)
                columns[column][row] = values[(row * columns.Length) + column];
        }
        return columns;
    }
}
