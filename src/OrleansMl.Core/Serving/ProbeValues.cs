using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Serving;

/// <summary>Generates probe inputs for a model deterministically from a seed.</summary>
internal sealed class ProbeValues(ModelFileMetadata metadata, int seed)
{
    // Products quickly overflow the FP16 maximum of 65,504.
    private const double MaxHalf = 10;
    private readonly Random _random = new(seed);

    /// <summary>Returns a copy of the tensor filled with ones.</summary>
    public static InferenceTensor Ones(InferenceTensor tensor)
    {
        var data = tensor.Data.ToArray();
        var size = TensorDatatypes.SizeOf(tensor.Datatype) ?? 0;
        // A one-character string: length prefix, then the character.
        var step = size == 0 ? sizeof(uint) + 1 : size;
        for (var at = 0; at < data.Length; at += step)
        {
            if (size == 0)
                data[at + sizeof(uint)] = (byte)'1';
            else
                TensorValues.Write(tensor.Datatype, data.AsSpan(at, size), 1, 1);
        }
        return tensor with { Data = data };
    }

    /// <param name="scale">The magnitude of the values.</param>
    /// <param name="rows">The request's row count.</param>
    public InferenceTensor Of(
        TensorSignature input,
        long[] shape,
        ProbeKind kind,
        double scale,
        int rows
    )
    {
        var elements = shape.Aggregate(1L, (product, dimension) => product * dimension);
        byte[] data;
        if (input.Kind == ColumnKind.ImageFile)
            data = TensorValues.OfBytes([
                .. Enumerable.Range(0, checked((int)elements)).Select(_ => ImageFile()),
            ]);
        else if (
            kind == ProbeKind.Known
            && metadata.Categories.TryGetValue(input.Name, out var categories)
        )
            data = Categories(input.Datatype, checked((int)elements), categories);
        else if (input.Datatype == TensorDatatypes.Bytes)
            data = TensorValues.OfTexts(
                Enumerable.Range(0, checked((int)elements)).Select(_ => Text(kind))
            );
        else
            data = Numbers(input.Datatype, elements, kind, scale, rows);

        return new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = shape,
            Data = data,
        };
    }

    private byte[] ImageFile()
    {
        const int Side = 8;
        var pixels = new byte[Side * Side * 3];
        _random.NextBytes(pixels);
        return PngEncoder.Encode(pixels, Side, Side, channels: 3);
    }

    private byte[] Categories(string datatype, int elements, IReadOnlyList<string> categories)
    {
        var chosen = Enumerable
            .Range(0, elements)
            .Select(_ => categories[_random.Next(categories.Count)]);
        if (datatype == TensorDatatypes.Bytes)
            return TensorValues.OfTexts(chosen);

        var size = TensorDatatypes.SizeOf(datatype) ?? 1;
        var data = new byte[checked(elements * size)];
        foreach (var (i, category) in chosen.Index())
        {
            var value = long.TryParse(category, CultureInfo.InvariantCulture, out var integer)
                ? integer
                : 0;
            TensorValues.Write(datatype, data.AsSpan(i * size, size), value, value);
        }
        return data;
    }

    private byte[] Numbers(string datatype, long elements, ProbeKind kind, double scale, int rows)
    {
        var size = TensorDatatypes.SizeOf(datatype) ?? 1;
        var data = new byte[checked(elements * size)];
        var limited = datatype is "FP16" or "BF16" ? Math.Min(scale, MaxHalf) : scale;
        for (var at = 0; at < data.Length; at += size)
            TensorValues.Write(
                datatype,
                data.AsSpan(at, size),
                Number(kind) * limited,
                NextInteger(datatype, kind, rows)
            );
        return data;
    }

    private double Number(ProbeKind kind) =>
        kind switch
        {
            ProbeKind.Known => _random.NextDouble(),
            ProbeKind.Digits => _random.Next(10),
            _ => BoxMuller.Normal(1 - _random.NextDouble(), _random.NextDouble()),
        };

    private long NextInteger(string datatype, ProbeKind kind, int rows) =>
        (datatype, kind) switch
        {
            (_, ProbeKind.Zeros) => 0,
            ("BOOL", _) or (_, ProbeKind.Digits) => _random.Next(2),
            // Image pixels.
            ("UINT8", _) => _random.Next(256),
            ("INT8", _) => _random.Next(-128, 128),
            (_, ProbeKind.Known) => metadata.Integers.Count > 0
                ? metadata.Integers[_random.Next(metadata.Integers.Count)]
                : _random.Next(10),
            _ => _random.Next(rows),
        };

    private string Text(ProbeKind kind) =>
        kind switch
        {
            ProbeKind.Zeros => "0",
            ProbeKind.Rows when metadata.Texts.Count > 0 => metadata.Texts[
                _random.Next(metadata.Texts.Count)
            ],
            ProbeKind.Rows => string.Join(
                ' ',
                Enumerable
                    .Range(0, 1 + _random.Next(4))
                    .Select(_ => Words[_random.Next(Words.Length)])
            ),
            _ => _random.Next(10).ToString(CultureInfo.InvariantCulture),
        };

    private static readonly string[] Words = ["good", "bad", "the", "not", "a", "year", "7", "Red"];
}
