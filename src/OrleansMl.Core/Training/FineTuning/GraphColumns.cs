using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Resolves <c>input_features: all</c> for an imported graph, whose inputs decide which columns are read.</summary>
internal static class GraphColumns
{
    /// <summary>Returns the configuration with its inputs listed, the key that lists them, and notes.</summary>
    public static (
        TrainingConfig Config,
        IReadOnlyList<ChosenKey> Chosen,
        IReadOnlyList<string> Notes
    ) List(TrainingConfig config, DatasetManifest dataset, GraphStart start)
    {
        if (config.InputsExcept is not { } except)
            return (config, [], []);

        var targets = config
            .Outputs.Where(output =>
                TaskRegistry.Find(output.Type) is not GraphTask { TargetKind: null }
            )
            .Select(output => output.Column)
            .ToList();
        var available = dataset
            .Schema.Where(column => !except.Contains(column.Name) && !targets.Contains(column.Name))
            .ToList();
        var used = (config.Task as GraphTask)?.ChooseInputs(
            available,
            dataset,
            config.Outputs[0],
            start.Signature
        )
            ?? Choose(
                available.FindAll(column =>
                    TypeOf(column) is not null && IsReadable(column, start.Signature)
                ),
                start.Signature
            );

        var names = new FeatureNames(config.Outputs.Select(output => output.Name)).Of([
            .. used.Select(column => column.Name),
        ]);
        var inputs = used.ConvertAll(column => new InputFeatureConfig
        {
            Name = names[column.Name],
            Column = column.Name,
            Type = TypeOf(column)!.Value,
        });
        var yaml = inputs.Select(input =>
            $"{{ name: \"{input.Name}\", column: {JsonSerializer.Serialize(input.Column)}, type: {input.Type.ToString().ToLowerInvariant()} }}"
        );
        var unused = available.Except(used).Select(column => column.Name).ToList();
        return (
            config with
            {
                InputFeatures = new() { Listed = inputs, Except = null },
            },
            [new ChosenKey("input_features", $"[{string.Join(", ", yaml)}]")],
            unused.Count == 0
                ? []
                :
                [
                    $"Excluded from the inputs, because the graph does not read them: {GraphText.Names(unused)}.",
                ]
        );
    }

    /// <summary>Returns whether a name of the graph or its signature refers to a column or feature.</summary>
    public static bool Matches(string expected, string name) =>
        expected == name || ColumnNames.Normalize(expected) == ColumnNames.Normalize(name);

    private static List<DatasetColumn> Choose(List<DatasetColumn> columns, ModelSignature signature)
    {
        var expected = signature
            .Inputs.SelectMany(input => input.Columns ?? [input.Name, input.Column ?? input.Name])
            .ToList();
        var named = columns.FindAll(column => expected.Exists(name => Matches(name, column.Name)));
        if (named.Count > 0)
            return named;

        // A single unnamed input takes the dataset's tensor column if there is one, and otherwise its numbers.
        var tensors = columns.FindAll(column =>
            column.Kind is ColumnKind.Image or ColumnKind.Vector or ColumnKind.Tensor
        );
        return tensors.Count > 0 ? tensors : columns;
    }

    private static bool IsReadable(DatasetColumn column, ModelSignature signature) =>
        signature.Inputs.Any(input =>
            input.Preprocessed
                ? input.Kind == column.Kind
                : column.Kind is not (ColumnKind.Text or ColumnKind.ImageFile)
        );

    /// <summary>Returns the type of the feature that passes a column to a graph; null if there is none.</summary>
    public static FeatureType? TypeOf(DatasetColumn column) =>
        column.Kind switch
        {
            ColumnKind.Number or ColumnKind.Integer => FeatureType.Number,
            ColumnKind.Boolean => FeatureType.Binary,
            ColumnKind.Image or ColumnKind.ImageFile => FeatureType.Image,
            ColumnKind.Text => FeatureType.Text,
            ColumnKind.Vector => FeatureType.Vector,
            ColumnKind.Tensor => FeatureType.Tensor,
            _ => null,
        };
}
