using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.FineTuning.Inputs;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Keeps the first rows of a split as a caller of the served model would send them.</summary>
internal sealed class RawInputRecorder(ModelPlan plan, int rows, IImageFiles? images = null)
{
    private const long MaxGraphValues = 1 << 18;
    private const int FewRows = 2;

    private readonly List<MemoryStream> _data = [.. plan.Inputs.Select(_ => new MemoryStream())];
    private readonly List<List<TensorCell?>> _cells =
    [
        .. plan.Inputs.Select(_ => new List<TensorCell?>()),
    ];
    private readonly List<string> _passages = [];
    private bool _isCut;
    private int _recorded;

    /// <summary>Returns how many of at most <paramref name="max"/> rows to keep. Image files and a graph's rows can be large, and they are sent to every serving silo.</summary>
    public static int RowsFor(ModelPlan plan, int max) =>
        plan.Graph?.Objective is not null
        || plan.Inputs.Any(input => input.Source?.Kind is ColumnKind.ImageFile)
            ? FewRows
        : plan.Graph is null ? max
        : (int)Math.Clamp(MaxGraphValues / plan.Inputs.Sum(input => (long)input.Width), 2, max);

    /// <summary>Whether enough rows have been recorded.</summary>
    public bool Full => _isCut || _recorded >= rows;

    public void Add(IReadOnlyList<ColumnBatch> columns, int row)
    {
        // A request is not padded, so it ends before the first row of another shape.
        _isCut = _cells
            .Zip(columns)
            .Any(input =>
                input.First is [{ } first, ..]
                && !first.Shape.SequenceEqual(input.Second.Tensors![row]!.Shape)
            );
        if (_isCut)
            return;

        for (var i = 0; i < _data.Count; i++)
        {
            if (columns[i].Tensors is { } cells)
                _cells[i].Add(cells[row]);
            else if (plan.Inputs[i].Transform is ImageTransform { Mask: not null } mask)
                _data[i].Write(DatasetMasks.Read(mask, columns, row, images!, "A mask"));
            else
                _data[i].Write(Bytes(plan.Inputs[i], columns[i], row));
        }

        if (plan.Graph?.Inputs is [{ Pair: { } pair }])
            _passages.Add(
                columns[
                    plan.Inputs.Count
                        + TableFiller.TargetColumns(plan).IndexOf(pair.Column ?? pair.Name)
                ].Texts![row]
                    ?? ""
            );

        _recorded++;
    }

    /// <summary>The model's inputs.</summary>
    public IReadOnlyList<InferenceTensor> ToTensors()
    {
        List<InferenceTensor> features =
        [
            .. plan
                .Inputs.Select(PlanSignature.Input)
                .Select(
                    (input, i) =>
                        plan.Inputs[i].Transform is TensorTransform
                            ? StackCells(i)
                            : new InferenceTensor
                            {
                                Name = input.Name,
                                Datatype = input.Datatype,
                                Shape = [_recorded, .. input.Shape.Skip(1)],
                                Data = _data[i].ToArray(),
                            }
                ),
        ];
        if (plan.Graph is not { } graph)
            return features;

        var request = GraphRequest.Of(graph, features);
        return graph.Inputs is [{ Pair: { } pair }]
            ?
            [
                request[0],
                request[0] with
                {
                    Name = pair.Name,
                    Data = TensorValues.OfTexts(_passages),
                },
            ]
            : request;
    }

    private InferenceTensor StackCells(int feature)
    {
        var input = plan.Graph!.Inputs.SelectMany(each => Enumerable.Repeat(each, each.Features))
            .ElementAt(feature);
        return GraphRequest.Of(input, plan.Inputs[feature].Column, [.. _cells[feature]]);
    }

    private byte[] Bytes(InputPlan input, ColumnBatch column, int row)
    {
        if (input.Source?.Kind is ColumnKind.ImageFile)
            return TensorValues.OfBytes([images!.Read(column.Texts![row]!)]);

        switch (input.Transform)
        {
            case ImageTransform image:
                var size = image.Height * image.Width * image.Channels;
                return column.Pixels.AsSpan(row * size, size).ToArray();
            case NumberTransform { Datatype: "FP32" }:
                return BitConverter.GetBytes((float)TableColumnWriter.RawNumber(column, row));
            case NumberTransform { Datatype: "FP64" }:
                return BitConverter.GetBytes(TableColumnWriter.RawNumber(column, row));
            case NumberTransform or DateTransform or CategoryTransform { FromInteger: true }:
                return BitConverter.GetBytes(TableColumnWriter.RawInteger(column, row));
            case BinaryTransform { AllowsMissing: true }:
                return BitConverter.GetBytes((float)TableColumnWriter.RawNumber(column, row));
            case BinaryTransform binary:
                return [(byte)(TableColumnWriter.RawFlag(column, row) ?? binary.Fill ? 1 : 0)];
            case CategoryTransform:
                return TensorValues.OfTexts(CategoryText.Of(input.Source, column, row) ?? "");
            case TextTransform
            or TagsTransform
            or TokenTransform
            or VectorTransform { Encoder: not null }:
                return TensorValues.OfTexts(column.Texts![row] ?? "");
            case VectorTransform vector:
                return
                [
                    .. column
                        .Vectors!.Skip(row * vector.Length)
                        .Take(vector.Length)
                        .SelectMany(BitConverter.GetBytes),
                ];
            default:
                throw new NotSupportedException(
                    $"Cannot prepare test inputs for checking the exported model: the input transform {input.Transform.GetType().Name} is not supported."
                );
        }
    }
}
