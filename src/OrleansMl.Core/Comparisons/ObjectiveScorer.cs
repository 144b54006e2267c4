using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.FineTuning.Inputs;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Core.Training.Tasks.Segmentation;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Comparisons;

/// <summary>Computes a trained version's objective on a dataset's rows in the serving engine. Not thread-safe.</summary>
public sealed class ObjectiveScorer
{
    /// <summary>The rows of a batch-level loss, which is comparable only at one batch size.</summary>
    public const int BatchLevelRows = 32;

    /// <summary>A row of a language model has one logit for each token and word of the vocabulary.</summary>
    private const int FewRows = 4;

    private readonly GraphPlan _plan;
    private readonly ObjectiveScoring _scoring;
    private readonly DatasetInputs? _inputs;
    private readonly TokenEncoder? _encoder;
    private readonly ImageTransform? _mask;

    /// <summary>Reads a version's file, which must outlive the scorer.</summary>
    /// <exception cref="InvalidInputException">The dataset lacks a column.</exception>
    public ObjectiveScorer(Func<Stream> open, IReadOnlyList<DatasetColumn> schema)
    {
        using var file = open();
        var plan = PlanFile.Find(file)!;
        var source = TrainableGraph.Of(StoredLoss.Restore(OnnxModel.Read(open)));
        _plan = plan.Graph!.AfterTraining();
        _scoring = ObjectiveScoring.Of(source, _plan);

        if (
            plan.Inputs
            is [_, { Transform: ImageTransform { Mask: not null } mask, Column: var masks }]
        )
        {
            _mask = mask;
            _inputs = DatasetInputs.Of(PlanSignature.Of(plan), schema);
            Columns =
            [
                _inputs.Columns[0],
                schema.FirstOrDefault(column =>
                    column.Name == masks && column.Kind is ColumnKind.ImageFile
                )
                    ?? throw new InvalidInputException(
                        $"The model was trained on the mask column '{masks}', which the dataset lacks."
                    ),
            ];
            return;
        }

        if (plan.Inputs is not [{ Transform: TokenTransform { Encoding: { } encoding } tokens }])
        {
            _inputs = DatasetInputs.Of(_scoring.Signature, schema);
            Columns = _inputs.Columns;
            return;
        }

        var text = PreprocessedInputs.Of(source.Model).OfType<TextInput>().Single();
        _encoder = TokenEncoder.Create(
            encoding,
            text.CreateTokenizer(),
            tokens.MaxTokens,
            LanguageModelInfo.Find(source.Model)?.Chat
        );
        Columns =
        [
            .. encoding.Columns.Select(name =>
                schema.FirstOrDefault(column =>
                    column.Name == name && TaskValues.CanRead(encoding, column)
                )
                ?? throw new InvalidInputException(
                    $"The model was trained on the column '{name}', which the dataset lacks or has with another type."
                )
            ),
        ];
    }

    /// <summary>The columns to read.</summary>
    public IReadOnlyList<DatasetColumn> Columns { get; }

    /// <summary>The version's objective.</summary>
    public Objective Objective => _plan.Objective!;

    /// <summary>Returns the statistics of some rows, in their order. It blocks.</summary>
    /// <param name="load">Loads a graph into the serving engine.</param>
    /// <param name="batches">The values of <see cref="Columns"/>, and the rows to score.</param>
    /// <param name="images">The dataset's image files, if a column has any.</param>
    /// <param name="cancellationToken">Checked between batches.</param>
    public IReadOnlyList<float> Score(
        Func<ObjectiveScoring, IInferenceSession> load,
        IEnumerable<(IReadOnlyList<ColumnBatch> Columns, int[] Rows)> batches,
        IImageFiles? images,
        CancellationToken cancellationToken
    )
    {
        using var session = load(_scoring);
        var size =
            _plan.IsRowByRow ? 1
            : Objective.IsBatchLevel ? BatchLevelRows
            : FewRows;
        List<float> statistics = [];
        foreach (var (columns, rows) in batches)
        {
            foreach (var part in rows.Chunk(size))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var inputs = _inputs is null ? Encode(columns, part) : Read(columns, part, images);
                statistics.AddRange(
                    MemoryMarshal.Cast<byte, float>(session.Run(inputs, [])[0].Data.Span)
                );
            }
        }

        return statistics;
    }

    private IReadOnlyList<InferenceTensor> Read(
        IReadOnlyList<ColumnBatch> columns,
        int[] rows,
        IImageFiles? images
    )
    {
        if (_mask is not null)
            return
            [
                .. _inputs!.ToTensors(columns, rows, images),
                ReadMasks(columns, rows, images!),
            ];
        if (!_plan.Inputs.Any(input => input.Layout is { IsRagged: true }))
            return _inputs!.ToTensors(columns, rows, images);

        var each = Array.ConvertAll(rows, row => _inputs!.ToTensors(columns, [row], images));
        return
        [
            .. each[0]
                .Select(
                    (tensor, i) =>
                        PaddedRows.Stack(
                            Array.ConvertAll(each, row => row[i]),
                            _plan
                                .Inputs.First(input => input.Tensor.Name == tensor.Name)
                                .Layout?.PadValue
                        )
                ),
        ];
    }

    private InferenceTensor ReadMasks(
        IReadOnlyList<ColumnBatch> columns,
        int[] rows,
        IImageFiles images
    ) =>
        new()
        {
            Name = SemanticSegmentation.MaskInput,
            Datatype = "UINT8",
            Shape = [rows.Length, _mask!.Height, _mask.Width],
            Data = rows.SelectMany(row =>
                    DatasetMasks.Read(_mask, columns, row, images, $"a mask in '{Columns[1].Name}'")
                )
                .ToArray(),
        };

    private List<InferenceTensor> Encode(IReadOnlyList<ColumnBatch> columns, int[] rows) =>
        [
            .. ObjectiveScoring.Pad(
                _plan.Inputs[0].Preprocessing!,
                Array.ConvertAll(rows, row =>
                    _encoder!.Encode([.. columns.Select(column => TaskValues.Of(column, row))])
                )
            ),
        ];
}
