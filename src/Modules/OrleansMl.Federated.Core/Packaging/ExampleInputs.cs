using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Updates.Images;
using static OrleansMl.Core.Graphs.GraphWriter;
using DataType = OrleansMl.Core.Graphs.Ir.TensorProto.Types.DataType;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Replaces a served model's inputs with one per column, so that the graph packs, casts and pads them instead of each SDK.</summary>
public sealed class ExampleInputs
{
    private readonly OnnxModel _model;
    private readonly GraphWriter _writer;
    private readonly Dictionary<string, ValueInfoProto> _served;
    private readonly Dictionary<string, InputPreprocessing> _preprocessing;

    private ExampleInputs(OnnxModel model)
    {
        _model = model;
        _writer = new GraphWriter(model.Graph);
        _served = model.Graph.Input.ToDictionary(input => input.Name);
        _preprocessing = PreprocessedInputs.Of(model).ToDictionary(input => input.Name);
        model.Graph.Input.Clear();
    }

    /// <summary>Edits a model, whose nodes must be sorted afterwards. Returns a column for each of the plan's inputs.</summary>
    public static IReadOnlyList<ExampleColumn> Bind(OnnxModel model, ModelPlan plan)
    {
        var inputs = new ExampleInputs(model);
        if (plan.Graph is null)
            return [.. plan.Inputs.Select(inputs.BindFeature)];

        List<ExampleColumn> columns = [];
        foreach (var input in plan.Graph.Inputs)
            columns.AddRange(
                inputs
                    .BindGraphInput(
                        input,
                        [.. plan.Inputs.Skip(columns.Count).Take(input.Features)]
                    )
                    .Select(column =>
                        input.IsLossOnly
                            ? column with
                            {
                                Input = column.Input with { LossOnly = true },
                            }
                            : column
                    )
            );
        return columns;
    }

    private ExampleColumn BindFeature(InputPlan feature)
    {
        var served = PlanSignature.Served(feature);
        if (_preprocessing.TryGetValue(feature.Name, out var preprocessing))
            return BindPreprocessed(feature, preprocessing, served.AllowsMissing);

        var column = feature.Transform is ImageTransform image
            ? DeclarePixels(feature, image)
            : Declare(feature, served.Datatype, [.. served.Shape.Skip(1)], served.AllowsMissing);
        _writer.Node("Identity", [column.Input.Tensor!], output: feature.Name);
        return column with
        {
            Input = column.Input with
            {
                Values = served.Values.Count > 0 ? served.Values : null,
                Range = PlausibleRanges.Of(feature.Transform),
                Normalized = served.Normalized ? true : null,
            },
        };
    }

    private List<ExampleColumn> BindGraphInput(GraphInput input, List<InputPlan> features)
    {
        var served = input.Tensor;
        if (input.Preprocessing is not null)
            return
            [
                BindPreprocessed(features[0], _preprocessing[served.Name], served.AllowsMissing),
            ];

        var columns = features
            .Select(
                (feature, i) =>
                    feature.Transform switch
                    {
                        ImageTransform { Mask: not null } mask => DeclareMask(feature, mask),
                        ImageTransform image => DeclarePixels(feature, image),
                        VectorTransform or TensorTransform when served.Shape.Count > 1 => Declare(
                            feature,
                            served.Datatype,
                            [.. served.Shape.Skip(1)]
                        ),
                        _ => Declare(
                            feature,
                            served.Datatype,
                            [1],
                            served.AllowsMissing && served.RequiredColumns?.Contains(i) != true
                        ),
                    } with
                    {
                        Fills = input,
                    }
            )
            .ToList();

        var values = columns is [var only]
            ? only.Input.Tensor!
            : _writer.Node(
                "Concat",
                columns.ConvertAll(column => column.Input.Tensor!),
                [Integer("axis", 1)]
            );
        if (input.IsChannelsFirst)
            values = _writer.Node("Transpose", [values], [IntegerList("perm", 0, 3, 1, 2)]);
        if (columns[0].Input.Shape?.Contains(-1) != true)
            values = _writer.Node("Reshape", [values, _writer.Integers([0, .. input.RowShape])]);

        Fill(served.Name, values);
        return columns;
    }

    private ExampleColumn BindPreprocessed(
        InputPlan feature,
        InputPreprocessing preprocessing,
        bool isOptional
    )
    {
        if (preprocessing is ImageInput image)
        {
            var column = DeclareImage(feature, image.Resize);
            Fill(image.Tensor, column.Input.Tensor!);
            return column;
        }

        var text = (TextInput)preprocessing;
        var tokenizer = text.CreateTokenizer();
        var length = _served[text.Ids].Shape() is [_, > 0 and var size] ? size : (long?)null;
        var input = new DeviceInput
        {
            Name = feature.Column,
            Type = DeviceInput.TextType,
            Datatype = "INT64",
            Optional = isOptional,
            MaxTokens = (int)Math.Min(text.MaxTokens, length ?? long.MaxValue),
            PadId = tokenizer.PadId,
            Prompt = text.Prompt,
            Strip = text.Strip ? true : null,
            Ids = Tokens(text.Ids, "ids", tokenizer.PadId),
            Mask = Tokens(text.Mask, "mask", 0),
            TypeIds = Tokens(text.TypeIds, "types", 0),
            Encoding = (feature.Transform as TokenTransform)?.Encoding,
            Labels = Tokens(
                feature.Transform is TokenTransform { Encoding: not null }
                    ? ObjectiveGraph.LabelsInput
                    : null,
                "labels",
                TokenEncoding.IgnoredLabel
            ),
        };
        return new ExampleColumn(feature, input) { Tokenizer = (text.Tokenizer, tokenizer) };

        string? Tokens(string? tensor, string role, long padding)
        {
            if (tensor is null)
                return null;

            var name = $"{NameOf(feature)}/{role}";
            _model.Graph.Input.Add(
                GraphValues.Batched(
                    name,
                    DataType.Int64,
                    [-1],
                    tensor == ObjectiveGraph.LabelsInput ? null : $"{NameOf(feature)}/tokens"
                )
            );
            Fill(tensor, length is { } padded ? Pad(name, padded, padding) : name);
            return name;
        }
    }

    private string Pad(string tokens, long length, long padding)
    {
        var longer = _writer.Node(
            "Pad",
            [
                tokens,
                _writer.Integers(0, 0, 0, length),
                _writer.Node("Squeeze", [_writer.Integers(padding)]),
            ]
        );
        return _writer.Node(
            "Slice",
            [longer, _writer.Integers(0), _writer.Integers(length), _writer.Integers(1)]
        );
    }

    // Devices resize only grayscale and RGB images.
    private ExampleColumn DeclarePixels(InputPlan feature, ImageTransform image) =>
        image.Channels is 1 or 3
            ? DeclareImage(
                feature,
                new ImageResize(image.Height, image.Width) { Channels = image.Channels }
            )
            : Declare(feature, "UINT8", [image.Height, image.Width, image.Channels]);

    private ExampleColumn DeclareMask(InputPlan feature, ImageTransform mask) =>
        new(
            feature,
            Declare(feature, "UINT8", [mask.Height, mask.Width]).Input with
            {
                Type = DeviceInput.MaskType,
                MaskEncoding = mask.Mask,
            }
        );

    private ExampleColumn DeclareImage(InputPlan feature, ImageResize size)
    {
        var pixels = Declare(feature, "UINT8", [size.Height, size.Width, size.Channels]).Input;
        var resize = new DeviceImageResize
        {
            Height = size.Height,
            Width = size.Width,
            Channels = size.Channels,
            ShortestEdge = size.ShortestEdge,
            ResizeHeight = size.ResizeHeight,
            ResizeWidth = size.ResizeWidth,
            Filter = size.Filter.ToString().ToLowerInvariant(),
        };
        return new(
            feature,
            pixels with
            {
                Type = DeviceInput.ImageType,
                Shape = null,
                Resize = resize,
            }
        );
    }

    private ExampleColumn Declare(
        InputPlan feature,
        string datatype,
        IReadOnlyList<long> shape,
        bool isOptional = false
    )
    {
        _model.Graph.Input.Add(
            GraphValues.Batched(NameOf(feature), GraphValues.TypeOf(datatype), shape)
        );
        return new(
            feature,
            new DeviceInput
            {
                Name = feature.Column,
                Type = DeviceInput.TensorType,
                Tensor = NameOf(feature),
                Datatype = datatype,
                Shape = shape,
                Optional = isOptional,
                Date = feature.Transform is DateTransform,
                Boolean = datatype is "BOOL" or "BYTES"
                    ? null
                    : feature.Source?.Kind is ColumnKind.Boolean,
            }
        );
    }

    private void Fill(string served, string values) =>
        _writer.Node("Cast", [values], [Integer("to", (long)_served[served].Type())], served);

    private static string NameOf(InputPlan feature) => $"example/{feature.Name}";
}
