using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Generates examples to test a job's graphs with, because the cluster has none. </summary>
/// <param name="plan">The job's model.</param>
/// <param name="rows">The number of examples.</param>
/// <param name="tokens">The most tokens of a text.</param>
public sealed class SampleExamples(PackagePlan plan, int rows, int tokens)
{
    private static readonly string[] Words =
        "the quick brown fox was not able to pay for 3 new cards at my bank today".Split(' ');

    /// <summary>Generates an input.</summary>
    /// <param name="seed">A number that differs between columns.</param>
    public SampleColumn Of(ExampleColumn column, int seed)
    {
        var input = column.Input;
        var random = new Random(seed);
        if (column.Tokenizer is { Parsed: var tokenizer })
            return Tokens(input, tokenizer, random);

        return column.Feature.RowTransform() switch
        {
            ImageTransform { Mask: { } mask } => Unscaled(
                input.Tensor!,
                input.Datatype,
                input.Shape!,
                Each(
                    i =>
                        i % 7 == 0
                            ? MaskEncoding.IgnoredClass
                            : (double)(i / 64 % mask.Values.Count),
                    column.Feature.Width
                )
            ),
            ImageTransform image => Pixels(
                input,
                [image.Height, image.Width, image.Channels],
                random,
                (value, channel) =>
                    ((value / byte.MaxValue) - image.Mean[channel]) / image.Deviation[channel]
            ),
            _ when input.Resize is { } size => Pixels(
                input,
                [size.Height, size.Width, size.Channels],
                random,
                (value, _) => value
            ),
            _ when column.Fills is { } filled => GraphValuesOf(column, filled, random),
            VectorTransform vector => Vectors(input, vector, random),
            NumberTransform number => Numbers(input, number, random),
            BinaryTransform => Unscaled(
                input.Tensor!,
                input.Datatype,
                [1],
                Each(row => (double)((row + seed) % 2))
            ),
            CategoryTransform category => Categories(input, category, random),
            DateTransform date => Dates(input, date),
            TextTransform text => Texts(input, Each(_ => Sentence(random)), text.Width, text.Write),
            TagsTransform tags => Texts(
                input,
                Each(_ => tags.Values[random.Next(tags.Values.Count)]),
                tags.Values.Count,
                (tag, features) => features[tags.Values.ToList().IndexOf(tag)] = 1
            ),
            var other => throw new NotSupportedException(
                $"Devices do not support {other.GetType().Name}."
            ),
        };
    }

    /// <summary>Generates a head's target. Heads that share a target get the same values.</summary>
    public SampleColumn Of(HeadPlan head, DeviceTarget target)
    {
        if (target.Classes is { } classes)
            return Unscaled(target.Tensor, "INT64", [], Each(row => (double)(row % classes.Count)));

        var sharing = plan
            .Model.Heads.Where(other => other.Column == head.Column && other.Type == head.Type)
            .ToList();
        if (head.Tag is { } tag)
        {
            var lists = Each(row =>
                string.Join(
                    tag.Separator,
                    sharing.Where((_, i) => (i + row) % 2 == 0).Select(other => other.Tag!.Value)
                )
            );
            return new(
                [Tensor(target.Tensor, "BYTES", [], TensorValues.OfTexts(lists))],
                Array.ConvertAll(lists, list => tag.IsIn(list) ? 1f : 0)
            );
        }

        var first = sharing[0];
        var datatype = target.Datatype ?? "FP32";
        var values = Each(
            row =>
                Round(
                    Within(
                        target.Range,
                        (first.TargetOffset ?? 0)
                            + first.TargetShift
                            + (2 * Math.Sin(1 + (2 * row)) * first.TargetScale)
                    ),
                    datatype
                ),
            head.TargetWidth()
        );
        return new(
            [Tensor(target.Tensor, datatype, target.Shape ?? [], values)],
            Array.ConvertAll(values, value =>
                ((float)(value - (head.TargetOffset ?? 0)) - head.TargetShift) / head.TargetScale
            )
        );
    }

    private SampleColumn Tokens(DeviceInput input, TextTokenizer tokenizer, Random random)
    {
        var longest = Math.Min(tokens, input.MaxTokens!.Value);
        // Without a mask, a batch's texts must be equally long.
        var texts = Each(row =>
            tokenizer.Encode(
                Sentence(random),
                input.Mask is null
                    ? longest
                    : Math.Max(longest - row, tokenizer.SpecialTokenCount + 1)
            )
        );
        var length = input.Mask is null
            ? texts.Min(text => text.Length)
            : texts.Max(text => text.Length);
        int[] padded =
        [
            .. texts.SelectMany(text =>
                text.Concat(Enumerable.Repeat(TokenTransform.NoToken, length)).Take(length)
            ),
        ];
        int[] rest = [.. Enumerable.Repeat(TokenTransform.NoToken, input.MaxTokens.Value - length)];

        return new(
            [
                .. Part(input.Ids, id => id < 0 ? tokenizer.PadId : id),
                .. Part(input.Mask, id => id < 0 ? 0 : 1),
                .. Part(input.TypeIds, _ => 0),
                .. Part(input.Labels, id => LabelOf(id)),
            ],
            [.. padded.Chunk(length).SelectMany(text => RowOf([.. text, .. rest]))]
        );

        // Every task has the labels 0 and 1.
        static int LabelOf(int id) => id < 0 ? TokenEncoding.IgnoredLabel : id % 2;

        int[] RowOf(int[] ids) =>
            input.Encoding is null ? ids : [.. ids, .. ids.Select(LabelOf), .. new int[ids.Length]];

        InferenceTensor[] Part(string? name, Converter<int, double> value) =>
            name is null
                ? []
                : [Tensor(name, input.Datatype, [length], Array.ConvertAll(padded, value))];
    }

    // Images that differ only by noise would look alike to a deep network, and leave batch normalization without variance.
    private SampleColumn Pixels(
        DeviceInput input,
        int[] shape,
        Random random,
        Func<float, int, float> scale
    )
    {
        var size = shape[0] * shape[1] * shape[2];
        var channels = shape[2];
        var pixels = Each(
            i =>
                (byte)(
                    96
                    + (
                        90
                        * Math.Sin(
                            ((1.0 + (i / size)) * 7 * (i % size) / size)
                                + (i / size * (1 + (i % channels)))
                        )
                    )
                    + random.Next(64)
                ),
            size
        );
        return new(
            [Tensor(input.Tensor!, input.Datatype, [.. shape], pixels)],
            [.. pixels.Select((pixel, i) => scale(pixel, i % channels))]
        );
    }

    // An integer of unknown meaning may be an index, a length or a mask, and 1 is valid as each. Positive numbers survive a logarithm.
    private SampleColumn GraphValuesOf(ExampleColumn column, GraphInput filled, Random random)
    {
        var input = column.Input;
        var range = GraphInputRange.Of(plan.Start.Graph!.Source, filled.Tensor);
        var values = Each(
            _ =>
                range switch
                {
                    _ when filled.IsAttentionMask() => 1,
                    null => Round(0.01 + random.NextDouble(), "FP32"),
                    { Low: 0 } when input.Datatype != "BOOL" => random.Next((int)range.High + 1),
                    _ => 1,
                },
            filled.Layout is null
                ? column.Feature.Width
                : (int)filled.RowShape.Aggregate((product, length) => product * length)
        );
        var sample = Unscaled(
            input.Tensor!,
            input.Datatype,
            input.Shape!.Contains(-1) ? filled.RowShape : input.Shape!,
            values
        );
        if (filled.Layout is not { } layout)
            return sample;

        TensorCell[] cells =
        [
            .. sample
                .Encoded.Chunk(values.Length / rows)
                .Select(row => new TensorCell([.. layout.MaxShape], row)),
        ];
        return sample with { Encoded = Encode(cells, layout.Width, layout.Write) };
    }

    private SampleColumn Vectors(DeviceInput input, VectorTransform vector, Random random)
    {
        var length = vector.Length;
        var values = Each(
            i => Around(vector.Shift[i % length], vector.Scale[i % length], random),
            length
        );
        return new(
            [Tensor(input.Tensor!, input.Datatype, [length], values)],
            [
                .. values.Select(
                    (value, i) =>
                        ((float)value - vector.Shift[i % length]) / vector.Scale[i % length]
                ),
            ]
        );
    }

    private SampleColumn Numbers(DeviceInput input, NumberTransform number, Random random)
    {
        var values = Each(_ =>
            Round(Within(input.Range, Around(number.Shift, number.Scale, random)), input.Datatype)
        );
        return new(
            [Tensor(input.Tensor!, input.Datatype, [1], values)],
            [.. values.SelectMany(FeaturesOf)]
        );

        float[] FeaturesOf(double value)
        {
            var features = new float[number.Width];
            number.Write(number.Apply(value), isMissing: false, features);
            return features;
        }
    }

    private SampleColumn Categories(DeviceInput input, CategoryTransform category, Random random)
    {
        var known = category.Values.ToList();
        var values = Each(_ => known.Count == 0 ? "" : known[random.Next(known.Count)]);
        var data = category.FromInteger
            ?
            [
                .. values.SelectMany(value =>
                    BitConverter.GetBytes(
                        value.Length == 0
                            ? long.MinValue
                            : long.Parse(value, CultureInfo.InvariantCulture)
                    )
                ),
            ]
            : TensorValues.OfTexts(values);
        return new(
            [Tensor(input.Tensor!, input.Datatype, [1], data)],
            Array.ConvertAll(values, value => known.IndexOf(value) + 1f)
        );
    }

    private SampleColumn Dates(DeviceInput input, DateTransform date)
    {
        var times = Each(row =>
            date.Shift + (double.IsFinite(date.Scale) ? (long)(date.Scale * row / 4) : 0)
        );
        return new(
            [
                Tensor(
                    input.Tensor!,
                    input.Datatype,
                    [1],
                    MemoryMarshal.AsBytes<long>(times).ToArray()
                ),
            ],
            Encode(times, date.Width, date.Write)
        );
    }

    private SampleColumn Texts(
        DeviceInput input,
        string[] texts,
        int width,
        Action<string, Span<float>> write
    ) =>
        new(
            [Tensor(input.Tensor!, input.Datatype, [1], TensorValues.OfTexts(texts))],
            Encode(texts, width, write)
        );

    private SampleColumn Unscaled(
        string name,
        string datatype,
        IReadOnlyList<long> row,
        double[] values
    ) =>
        new([Tensor(name, datatype, row, values)], Array.ConvertAll(values, value => (float)value));

    private static float[] Encode<T>(T[] values, int width, Action<T, Span<float>> write)
    {
        var features = new float[values.Length * width];
        foreach (var (row, value) in values.Index())
            write(value, features.AsSpan(row * width, width));
        return features;
    }

    private InferenceTensor Tensor(
        string name,
        string datatype,
        IReadOnlyList<long> row,
        double[] values
    )
    {
        var size = TensorDatatypes.SizeOf(datatype)!.Value;
        var data = new byte[values.Length * size];
        foreach (var (i, value) in values.Index())
            TensorValues.Write(datatype, data.AsSpan(i * size, size), value, (long)value);
        return Tensor(name, datatype, row, data);
    }

    private InferenceTensor Tensor(
        string name,
        string datatype,
        IReadOnlyList<long> row,
        byte[] data
    ) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [rows, .. row],
            Data = data,
        };

    private T[] Each<T>(Func<int, T> create, int perRow = 1) =>
        [.. Enumerable.Range(0, rows * perRow).Select(create)];

    private string Sentence(Random random) => string.Join(' ', random.GetItems(Words, tokens));

    private static double Around(double shift, double scale, Random random) =>
        double.IsFinite(scale) ? shift + (scale * ((2 * random.NextDouble()) - 1)) : shift;

    // The training graph gives an example outside the range less weight than central training does.
    private static double Within(DeviceRange? range, double value) =>
        range is null ? value : Math.Clamp(value, range.Min, range.Max);

    private static double Round(double value, string datatype) =>
        datatype switch
        {
            "FP32" => (float)value,
            "INT64" => Math.Round(value),
            _ => value,
        };
}
