using System.Buffers.Binary;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Explanations;

/// <summary>Rows of a model's inputs, divided into <see cref="Feature"/>s. It builds new rows that take each feature from a row of choice.</summary>
public sealed class FeatureTable
{
    /// <summary>A longer vector is divided into runs of adjacent elements.</summary>
    private const int MaxVectorFeatures = 2_048;

    private readonly IReadOnlyList<InferenceTensor> _inputs;
    private readonly List<Feature> _features = [];
    private readonly List<int[]> _featureOf = [];
    private readonly List<int[]?> _textStarts = [];

    /// <summary>Divides the inputs into features.</summary>
    /// <param name="signature">The model's signature.</param>
    /// <param name="inputs">The model's own tensors, with the rows in the first dimension.</param>
    /// <exception cref="InvalidInputException">An input has no batch dimension.</exception>
    public FeatureTable(ModelSignature signature, IReadOnlyList<InferenceTensor> inputs)
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(inputs);
        _inputs = inputs;
        foreach (var (index, input) in inputs.Index())
        {
            var declared = signature.Inputs.First(each => each.Name == input.Name);
            AddFeatures(index, input, declared, isOnly: inputs.Count == 1);
            _textStarts.Add(input.Datatype == TensorDatatypes.Bytes ? TextStarts(input) : null);
        }
        Rows = (int)inputs[0].Shape[0];
    }

    /// <summary>The number of rows.</summary>
    public int Rows { get; }

    /// <summary>The features, in the order of the inputs.</summary>
    public IReadOnlyList<Feature> Features => _features;

    /// <summary>If the only input is an image: how many patches it has down and across. Otherwise null.</summary>
    public (int Down, int Across)? Patches { get; private set; }

    /// <summary>The side of those patches, in pixels.</summary>
    public int PatchSide { get; private set; }

    /// <summary>Joins the rows of several sets of the same inputs.</summary>
    /// <exception cref="InvalidInputException">The sets have different inputs or shapes.</exception>
    public static IReadOnlyList<InferenceTensor> Concat(
        IReadOnlyList<InferenceTensor> first,
        IReadOnlyList<InferenceTensor> second
    )
    {
        if (!first.Select(Describe).SequenceEqual(second.Select(Describe)))
            throw new InvalidInputException(
                $"The background data must have the same inputs and shapes as the rows to explain. The rows have {string.Join(", ", first.Select(Describe))}. The background data has {string.Join(", ", second.Select(Describe))}."
            );
        return
        [
            .. first.Zip(second, (a, b) =>
                a with
                {
                    Shape = [a.Shape[0] + b.Shape[0], .. a.Shape.Skip(1)],
                    Data = (byte[])[.. a.Data.Span, .. b.Data.Span],
                }
            ),
        ];

        static string Describe(InferenceTensor input) =>
            $"{input.Name}[{string.Join(", ", input.Shape.Skip(1))}]";
    }

    /// <summary>Returns the model's inputs for some of the rows.</summary>
    public IReadOnlyList<InferenceTensor> Take(IReadOnlyList<int> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);
        return Compose(rows.Count, (row, _) => rows[row]);
    }

    /// <summary>Builds the model's inputs for new rows.</summary>
    /// <param name="rows">The number of new rows.</param>
    /// <param name="sourceOf">For a new row and a feature: the row of this table that supplies the value.</param>
    public IReadOnlyList<InferenceTensor> Compose(int rows, Func<int, int, int> sourceOf) =>
        [
            .. _inputs.Select(
                (input, i) =>
                    input with
                    {
                        Shape = [rows, .. input.Shape.Skip(1)],
                        Data = _textStarts[i] is { } starts
                            ? ComposeTexts(i, starts, rows, sourceOf)
                            : ComposeNumbers(i, rows, sourceOf),
                    }
            ),
        ];

    /// <summary>Returns a feature's value as a number; NaN if it is missing, a string or not a single value.</summary>
    public double Number(int feature, int row) =>
        _features[feature] is { Element: { } element, Input: var input }
            ? TensorElement.Number(
                _inputs[input].Datatype,
                _inputs[input].Data.Span,
                (row * _featureOf[input].Length) + element
            )
            : double.NaN;

    /// <summary>Returns a feature's value as text; null if it is missing or not a single value.</summary>
    public string? Text(int feature, int row)
    {
        if (_features[feature] is not { Element: { } element, Input: var input } described)
            return null;

        var number = Number(feature, row);
        if (described.IsTime && double.IsFinite(number))
            return DateTime
                .UnixEpoch.AddMicroseconds(number)
                .ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture)
                .Replace(" 00:00:00", "", StringComparison.Ordinal);
        if (_inputs[input].Datatype == "FP32" && !double.IsNaN(number))
            return ((float)number).ToString(CultureInfo.InvariantCulture);

        var index = (row * _featureOf[input].Length) + element;
        var offset = _textStarts[input]?[index] ?? 0;
        return TensorElement.Category(
            _inputs[input].Datatype,
            _inputs[input].Data.Span,
            index,
            ref offset
        );
    }

    private void AddFeatures(
        int index,
        InferenceTensor input,
        TensorSignature declared,
        bool isOnly
    )
    {
        var name = declared.Column ?? input.Name;
        var elements = (int)input.Shape.Skip(1).Aggregate(1L, (a, b) => a * b);
        var patch = input.Shape.Count == 4 ? (int?)null : (elements - 1) / MaxVectorFeatures + 1;
        var map = PlayerMap.Of(input, patch);
        var first = _features.Count;
        var scalar = new Feature(name, index, 0)
        {
            IsCategorical =
                input.Datatype is TensorDatatypes.Bytes or "BOOL"
                || declared.Values.Count > 0
                || declared.Kind is ColumnKind.Boolean,
            IsTime = input.Datatype == "INT64" && declared.Kind is ColumnKind.Date,
        };

        if (declared.Columns?.Count == elements)
        {
            _features.AddRange(
                declared.Columns.Select((column, i) => scalar with { Name = column, Element = i })
            );
            _featureOf.Add([.. Enumerable.Range(first, elements)]);
            return;
        }

        // A vector or an image is one of the user's columns. Only if nothing else is there to compare it with is it divided.
        if (elements == 1 || !isOnly || map.Count == 1)
        {
            _features.Add(
                elements == 1 && !declared.Preprocessed ? scalar : new Feature(name, index, null)
            );
            _featureOf.Add([.. Enumerable.Repeat(first, elements)]);
            return;
        }

        if (map.Shape is [var down, var across])
        {
            Patches = ((int)down, (int)across);
            PatchSide = map.Side;
        }
        _features.AddRange(
            Enumerable
                .Range(0, map.Count)
                .Select(i => new Feature($"{name}[{i}]", index, map.Count == elements ? i : null))
        );
        _featureOf.Add(map.Players);
    }

    private byte[] ComposeNumbers(int input, int rows, Func<int, int, int> sourceOf)
    {
        var source = _inputs[input].Data.Span;
        var features = _featureOf[input];
        var size = TensorDatatypes.SizeOf(_inputs[input].Datatype) ?? 1;
        var data = GC.AllocateUninitializedArray<byte>(rows * features.Length * size);
        for (var row = 0; row < rows; row++)
        {
            for (int start = 0, end = 0; start < features.Length; start = end)
            {
                while (end < features.Length && features[end] == features[start])
                    end++;
                var from = (sourceOf(row, features[start]) * features.Length) + start;
                source
                    .Slice(from * size, (end - start) * size)
                    .CopyTo(data.AsSpan(((row * features.Length) + start) * size));
            }
        }
        return data;
    }

    private byte[] ComposeTexts(int input, int[] starts, int rows, Func<int, int, int> sourceOf)
    {
        var source = _inputs[input].Data.Span;
        var features = _featureOf[input];
        using var data = new MemoryStream();
        for (var row = 0; row < rows; row++)
        {
            for (var element = 0; element < features.Length; element++)
            {
                var from = (sourceOf(row, features[element]) * features.Length) + element;
                data.Write(source[starts[from]..starts[from + 1]]);
            }
        }
        return data.ToArray();
    }

    private static int[] TextStarts(InferenceTensor input)
    {
        var starts = new int[input.Shape.Aggregate(1L, (a, b) => a * b) + 1];
        var data = input.Data.Span;
        for (var i = 1; i < starts.Length; i++)
            starts[i] =
                starts[i - 1]
                + sizeof(uint)
                + BinaryPrimitives.ReadInt32LittleEndian(data[starts[i - 1]..]);
        return starts;
    }
}
