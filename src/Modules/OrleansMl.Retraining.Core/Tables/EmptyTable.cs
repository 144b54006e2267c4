using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Retraining.Core.Tables;

/// <summary>Stands for the first table of a champion whose training rows are not in this cluster. A stored dataset always has rows.</summary>
public static class EmptyTable
{
    public static DatasetManifest Of(string name, IReadOnlyList<DatasetColumn> schema) =>
        new()
        {
            Id = new(name, 1),
            Schema = schema,
            Shards = [],
            Splits = new(),
            Statistics = [],
            Rows = 0,
            Bytes = 0,
        };

    /// <summary>Returns the columns that a version's signature and configuration show: its inputs, their keys and time, its weights and its label.</summary>
    /// <param name="earlier">The rows so far, which know the length of a vector; or null.</param>
    public static IReadOnlyList<DatasetColumn> ColumnsOf(
        RetrainedTask task,
        DatasetManifest? earlier
    )
    {
        List<DatasetColumn> inputs =
        [
            .. from input in TrainedColumns.SignatureOf(task.Version).Inputs
            let name = input.Column ?? input.Name
            where !OutcomeColumns.IsOwn(name)
            select Create(name, input.Kind ?? ColumnKind.Number) with
            {
                Feature = input.Feature,
                Shape =
                    input.Kind is not ColumnKind.Vector ? []
                    : input.Shape is [_, > 0 and var length] ? [(int)length]
                    : earlier?.Schema.FirstOrDefault(column => column.Name == name)?.Shape ?? [],
            },
        ];
        var keys = inputs.SelectMany(column => column.Feature?.Keys ?? []);
        string[] times = task.Version.Lineage.Data?.Time is { } time ? [time] : [];
        var label = task.Config.Outputs[0].Type switch
        {
            FeatureType.Binary => ColumnKind.Boolean,
            FeatureType.Number => ColumnKind.Number,
            _ when task.Version.Signature.Outputs[0].Datatype is "INT64" => ColumnKind.Integer,
            _ => ColumnKind.Text,
        };
        return
        [
            .. inputs
                .Concat(keys.Select(name => Create(name, ColumnKind.Text)))
                .Concat(times.Select(name => Create(name, ColumnKind.Date)))
                .Concat(task.Weights.Select(name => Create(name, ColumnKind.Number)))
                .Append(Create(task.Label, label))
                .DistinctBy(column => column.Name),
        ];
    }

    private static DatasetColumn Create(string name, ColumnKind kind) =>
        new()
        {
            Name = name,
            Kind = kind,
            Nullable = kind is not ColumnKind.Vector,
        };
}
