using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training;

/// <summary>
/// The predictions of a run's judged fit for the rows that it held out. The served refit has learned those rows, so only these predictions
/// can be compared with another version's.
/// </summary>
/// <param name="Rows">The positions of the rows in the run's dataset version, counted over its shards from 0, ascending.</param>
/// <param name="Outputs">Every output of the version's signature for those rows, as it would be served.</param>
public sealed record JudgedPredictions(long[] Rows, IReadOnlyList<InferenceTensor> Outputs)
{
    /// <summary>The start of the names of the arrays that the next update continues from.</summary>
    public const string CarriedPrefix = "carried.";

    /// <summary>The most rows. More would not change a decision, and their predictions are stored with the version.</summary>
    public const int MaxRows = 20_000;

    private const string RowsName = "rows";
    private const string OutputPrefix = "outputs.";
    private const string ModelName = "model";
    private const string SplitsKey = "holds_out_splits";

    /// <summary>The judged fit as an ONNX file, for rows without a stored prediction; empty if it was not kept.</summary>
    public ReadOnlyMemory<byte> Model { get; init; }

    /// <summary>Whether the judged fit learned only the dataset's training split. Otherwise it held out no more than <see cref="Rows"/>.</summary>
    public bool HoldsOutSplits { get; init; }

    /// <summary>Reads the arrays and metadata of a file that was written from <see cref="ToArrays"/>.</summary>
    public static JudgedPredictions Of(
        IReadOnlyList<SafetensorsTensor> arrays,
        IReadOnlyDictionary<string, string> metadata
    )
    {
        ArgumentNullException.ThrowIfNull(metadata);
        var rows = arrays.Single(array => array.Name == RowsName);
        var outputs = arrays.Where(array =>
            array.Name.StartsWith(OutputPrefix, StringComparison.Ordinal)
        );
        return new(
            MemoryMarshal.Cast<byte, long>(rows.Data.Span).ToArray(),
            [.. outputs.Select(array => ToTensor(array, metadata[array.Name]))]
        )
        {
            Model = arrays.FirstOrDefault(array => array.Name == ModelName)?.Data ?? default,
            HoldsOutSplits = metadata.ContainsKey(SplitsKey),
        };
    }

    /// <summary>Returns the contents of a safetensors file. That format has no strings, so each output is bytes, with its type and shape as metadata.</summary>
    /// <param name="carried">The statistics for the next update. They share the file, because they must likewise stay out of exports.</param>
    public (
        IReadOnlyList<SafetensorsTensor> Arrays,
        IReadOnlyDictionary<string, string> Metadata
    ) ToArrays(IEnumerable<SafetensorsTensor> carried)
    {
        var rows = MemoryMarshal.AsBytes(Rows.AsSpan()).ToArray();
        var outputs = Outputs.Select(output => new SafetensorsTensor(
            OutputPrefix + output.Name,
            SafetensorsType.U8,
            [output.Data.Length],
            output.Data
        ));
        var types = Outputs.ToDictionary(
            output => OutputPrefix + output.Name,
            output => string.Join(' ', output.Shape.Select(Format).Prepend(output.Datatype))
        );
        if (HoldsOutSplits)
            types[SplitsKey] = "true";

        var model = new SafetensorsTensor(ModelName, SafetensorsType.U8, [Model.Length], Model);
        var statistics = carried.Select(array => array with { Name = CarriedPrefix + array.Name });
        return (
            [
                new(RowsName, SafetensorsType.I64, [Rows.Length], rows),
                model,
                .. outputs,
                .. statistics,
            ],
            types
        );
    }

    private static string Format(long length) => length.ToString(CultureInfo.InvariantCulture);

    private static InferenceTensor ToTensor(SafetensorsTensor array, string type)
    {
        var words = type.Split(' ');
        return new()
        {
            Name = array.Name[OutputPrefix.Length..],
            Datatype = words[0],
            Shape = [.. words[1..].Select(word => long.Parse(word, CultureInfo.InvariantCulture))],
            Data = array.Data,
        };
    }
}
