using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Retraining.Core.Rules;

/// <summary>
/// Builds the model version that stands for an application's rule. It returns the rule's column, and takes all other inputs only so that they
/// are looked up and stored. As a version, the rule gets IDs, monitoring, erasure, promotions and rollbacks like any model.
/// </summary>
public static class RuleVersions
{
    private const int IrVersion = 8;
    private const int Opset = 17;

    /// <summary>Returns the columns that a configuration may use as inputs.</summary>
    public static IEnumerable<DatasetColumn> SelectInputs(
        TrainingConfig config,
        IEnumerable<DatasetColumn> columns
    )
    {
        var output = config.Outputs[0];
        HashSet<string?> others =
        [
            output.Column,
            output.SampleWeight,
            output.Exposure,
            config.Outcomes?.KnownAt,
            .. config.InputsExcept ?? [],
        ];
        return columns.Where(column =>
            !others.Contains(column.Name)
            && (
                config.InputsExcept is not null
                || config.Inputs.Any(input => input.Column == column.Name)
            )
        );
    }

    /// <exception cref="InvalidInputException">A column's name is reserved, or its values cannot be stored.</exception>
    public static ModelSignature Describe(
        OutputFeatureConfig output,
        IReadOnlyList<DatasetColumn> inputs
    )
    {
        if (inputs.FirstOrDefault(column => OutcomeColumns.IsOwn(column.Name)) is { } reserved)
            throw new InvalidInputException(
                $"The column name '{reserved.Name}' is reserved for the rows of continuous training. Rename it."
            );

        var (task, kind, datatype) = output.Type switch
        {
            FeatureType.Binary => ("binary", ColumnKind.Boolean, "BOOL"),
            FeatureType.Category => ("classification", ColumnKind.Text, "BYTES"),
            _ => ("regression", ColumnKind.Number, "FP64"),
        };
        var names = new FeatureNames([
            RetrainingPolicy.RuleColumn,
            .. ModelOutputs.ReservedNames(output.Name),
        ]).Of([.. inputs.Select(column => column.Name)]);
        return new()
        {
            Task = task,
            Inputs =
            [
                .. inputs.Select(column => Describe(column, names[column.Name])),
                new()
                {
                    Name = RetrainingPolicy.RuleColumn,
                    Datatype = datatype,
                    Shape = [-1, 1],
                    Kind = kind,
                },
            ],
            Outputs =
            [
                new()
                {
                    Name = output.Name,
                    Column = output.Column == output.Name ? null : output.Column,
                    Datatype = datatype,
                    Shape = [-1],
                },
            ],
        };
    }

    /// <summary>Writes the ONNX file of a signature from <see cref="Describe(OutputFeatureConfig, IReadOnlyList{DatasetColumn})"/>.</summary>
    public static void Write(ModelSignature signature, Stream destination)
    {
        var graph = new GraphProto { Name = "rule" };
        graph.Input.AddRange(signature.Inputs.Select(Declare));
        graph.Output.AddRange(signature.Outputs.Select(Declare));
        var writer = new GraphWriter(graph);
        writer.Node(
            "Reshape",
            [RetrainingPolicy.RuleColumn, writer.Integers(-1)],
            output: signature.Outputs[0].Name
        );

        var model = new ModelProto { IrVersion = IrVersion, Graph = graph };
        model.OpsetImport.Add(new OperatorSetIdProto { Domain = "", Version = Opset });
        OnnxModel.Of(model).Write(destination);
    }

    private static ValueInfoProto Declare(TensorSignature tensor) =>
        GraphValues.Batched(tensor.Name, GraphValues.TypeOf(tensor.Datatype), tensor.Shape.Skip(1));

    // Nothing is known of the values, so each type is the widest one, and allows missing values.
    private static TensorSignature Describe(DatasetColumn column, string name) =>
        new()
        {
            Name = name,
            Column = column.Name == name ? null : column.Name,
            Kind = column.Kind,
            Feature = column.Feature,
            AllowsMissing = column.Kind is not ColumnKind.Vector,
            Shape = [-1, column.Kind is ColumnKind.Vector ? column.Shape.SingleOrDefault(-1) : 1],
            Datatype = column.Kind switch
            {
                ColumnKind.Text => "BYTES",
                ColumnKind.Number => "FP64",
                ColumnKind.Integer or ColumnKind.Date => "INT64",
                ColumnKind.Boolean or ColumnKind.Vector => "FP32",
                _ => throw new InvalidInputException(
                    $"Column '{column.Name}': expected text, numbers, booleans, dates or vectors, got {column.Kind}."
                ),
            },
        };
}
