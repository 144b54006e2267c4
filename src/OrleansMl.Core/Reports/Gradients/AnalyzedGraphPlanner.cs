using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Reports.Gradients;

/// <summary>Plans an <see cref="AnalyzedGraph"/>. It reads the columns and the output that the rest of the report does, and adds no weights.</summary>
internal sealed class AnalyzedGraphPlanner
{
    private const int CheckedRows = 8;

    /// <summary>Classes whose probabilities are this close count as tied.</summary>
    private const double Tie = 1e-6;

    private readonly ReportContext _context;
    private readonly TrainableGraph _source;

    private AnalyzedGraphPlanner(ReportContext context, TrainableGraph source)
    {
        _context = context;
        _source = source;
    }

    /// <summary>Returns a context whose rows are scored with its graph, or with the reason why that has no gradients.</summary>
    /// <param name="context">The report on an imported or fine-tuned graph.</param>
    /// <param name="open">Opens the version's ONNX file.</param>
    /// <param name="mapping">The columns that fill the inputs.</param>
    /// <param name="reader">The reader of the reported output.</param>
    public static ReportContext Complete(
        ReportContext context,
        Func<Stream> open,
        DatasetInputs mapping,
        OutputReader reader
    )
    {
        try
        {
            var graph = new AnalyzedGraphPlanner(context, TrainableGraph.Read(open)).Plan(
                mapping,
                reader
            );

            // Keras models take their token IDs as floats, so only the graph reveals them.
            var vectors = context
                .Features.Where(column => column.Kind is ColumnKind.Vector)
                .Select(column => column.Name);
            var embedded = graph.ColumnsOf(input => input.Embeddings.Count > 0).Intersect(vectors);
            return context with
            {
                Graph = graph,
                TokenColumns = [.. context.TokenColumns.Union(embedded)],
            };
        }
        catch (InvalidDataException error)
        {
            return context with
            {
                NetworkObstacle =
                    $"the model's gradients cannot be computed, because {error.Message}",
            };
        }
    }

    private static void Require(string? obstacle)
    {
        if (obstacle is not null)
            throw new InvalidDataException(obstacle);
    }

    private static InputPlan PlanFeature(DatasetColumn column, TensorSignature tensor)
    {
        if (column.Kind is ColumnKind.Text or ColumnKind.Date || tensor.Datatype == "BYTES")
            throw new InvalidDataException($"its input '{tensor.Name}' takes strings or dates");

        var (transform, width) = GraphInputPlanner.TransformOf(column);
        if (
            transform is NumberTransform number
            && double.TryParse(tensor.ImputedValue, CultureInfo.InvariantCulture, out var fill)
        )
            transform = number with { Fill = fill };
        return new InputPlan(column.Name, column.Name, transform, [], width);
    }

    private AnalyzedGraph Plan(DatasetInputs mapping, OutputReader reader)
    {
        var (head, scores) = _context.Plan is { Graph: not null } plan
            ? FineTunedHead(plan)
            : ImportedHead(reader);
        Require(_source.FindObstacle([scores.Readout.Tensor]));

        var rows = _context
            .Evaluated.FirstColumns(_context.Features.Count)
            .Sample(CheckedRows, _context.Seed);
        var uses = new GraphInputUses(
            _source.Index,
            _source.Index.NodesFor([scores.Readout.Tensor])
        );
        List<InputPlan> features = [];
        List<GraphInput> inputs = [];
        foreach (var (tensor, encoded) in mapping.Signature.Inputs.Zip(_context.Model.Encode(rows)))
        {
            List<DatasetColumn> columns =
            [
                .. mapping.Columns.Skip(features.Count).Take(tensor.Columns?.Count ?? 1),
            ];
            features.AddRange(columns.Select(column => PlanFeature(column, tensor)));
            inputs.Add(PlanInput(tensor, columns, [.. encoded.Shape.Skip(1)], uses));
        }
        if (!inputs.Exists(input => input.HasAttributions()))
            throw new InvalidDataException(
                "its inputs are all integers, and none is the index of an embedding"
            );

        var graph = new GraphPlan(inputs, [scores], [], [])
        {
            IsRowByRow = _source.Model.Graph.Input.Any(input => input.Shape() is [1, ..]),
        };
        return new AnalyzedGraph(
            new ModelPlan(features, [], scores.Readout.Width, [head]) { Graph = graph },
            rows,
            _context.Model.Predict(rows)
        );
    }

    private static GraphInput PlanInput(
        TensorSignature tensor,
        List<DatasetColumn> columns,
        IReadOnlyList<long> row,
        GraphInputUses uses
    )
    {
        var isImage = columns[0].Kind is ColumnKind.Image;
        var takesFloats =
            tensor.Datatype == "FP16" || (isImage && uses.IsConvertedToFloat(tensor.Name));
        return new GraphInput(
            takesFloats ? tensor with { Datatype = "FP32" } : tensor,
            columns.Count,
            row,
            isImage && ImageLayouts.Find(tensor, columns[0].Shape) is { IsChannelsFirst: true }
        )
        {
            Embeddings = isImage ? [] : uses.EmbeddingsOf(tensor.Name),
        };
    }

    private (HeadPlan Head, GraphHead Scores) FineTunedHead(ModelPlan plan)
    {
        var (head, source) = plan
            .Heads.Zip(plan.Graph!.Heads)
            .FirstOrDefault(each => each.First.Name == _context.Output);
        return head is null
            ? throw new InvalidDataException(
                $"its output '{_context.Output}' is not one that it was fine-tuned for"
            )
            : (head with { Layers = [] }, plan.Graph.ScoresOf(head, source));
    }

    private (HeadPlan Head, GraphHead Scores) ImportedHead(OutputReader reader)
    {
        Require(_source.FindObstacle());
        var output = reader.Scores
            ?? throw new InvalidDataException(
                "it declares no score for each class; import it with its class names (--labels)"
            );
        var head = new HeadPlan
        {
            Name = _context.Output,
            Column = _context.Label,
            Type = _context.IsClassification ? FeatureType.Category : FeatureType.Number,
            Loss = _context.IsClassification ? LossKind.CrossEntropy : LossKind.MeanSquared,
            Layers = [],
            Classes = _context.Classes,
            Threshold = _context
                .Version.Signature.Outputs.FirstOrDefault(each => each.Name == _context.Output)
                ?.Threshold,
        };
        if (!_context.IsClassification)
            return (head, GraphHead.Of(new GraphReadout(output, GraphPooling.Flatten, 1)));

        RequireSameClasses(head);
        return (head, GraphHead.Of(LogitsOf(output, reader.ConvertsLogits)));
    }

    /// <summary>Returns the values whose softmax is the probabilities of the report.</summary>
    private GraphReadout LogitsOf(string output, bool areLogits)
    {
        var logits = FinalLayer.LogitsOf(_source.Index, output);
        if (!areLogits && logits == output)
            throw new InvalidDataException(
                $"its probabilities '{output}' are not computed by a final softmax or sigmoid"
            );

        var isSigmoid =
            logits != output
            && _source.Index.UsesOf(logits).Any(use => use.Node.OpType is "Sigmoid" or "Neg");
        var shape = _context.Version.Signature.Outputs.First(each => each.Name == output).Shape;
        var isSingle =
            (isSigmoid && !areLogits) || (shape.Count > 0 && shape.Skip(1).All(size => size == 1));
        return new GraphReadout(
            isSigmoid && areLogits ? output : logits,
            GraphPooling.Flatten,
            _context.Classes.Count
        )
        {
            LogOddsSign = isSingle && _context.Classes.Count == 2 ? 1 : 0,
        };
    }

    /// <summary>An attack decides from the scores whether it succeeded, so they must determine the model's class.</summary>
    private void RequireSameClasses(HeadPlan head)
    {
        var predictions = _context.Predictions;
        foreach (
            var (row, probabilities) in predictions
                .Probabilities!.Chunk(predictions.ClassCount)
                .Index()
        )
        {
            var expected = head.ClassOf(
                Array.ConvertAll(probabilities, probability => (float)probability)
            );
            if (
                Math.Abs(probabilities[expected] - probabilities[(int)predictions.Values[row]])
                > Tie
            )
                throw new InvalidDataException(
                    "its predicted class is not always the one with the highest score"
                );
        }
    }
}
