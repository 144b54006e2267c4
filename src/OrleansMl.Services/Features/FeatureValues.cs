using System.Text;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Writes column values to feature sinks.</summary>
internal static class FeatureValues
{
    /// <summary>Writes one row's value to the sink.</summary>
    public static void WriteTo<TSink>(ColumnBatch values, int row, int place, ref TSink sink)
        where TSink : IFeatureSink
    {
        if (values.Numbers is { } numbers && !double.IsNaN(numbers[row]))
            sink.Number(place, numbers[row]);
        else if (values.Texts?[row] is { } text)
            sink.Text(place, Encoding.UTF8.GetBytes(text));
        else if (values.Missing?[row] != false)
            sink.Missing(place);
        else if (values.Booleans is { } flags)
            sink.Boolean(place, flags[row]);
        else
            sink.Integer(place, values.Integers![row]);
    }
}
