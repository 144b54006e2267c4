using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>What a task is planned from. The task may change how the inputs are read.</summary>
internal sealed record ObjectiveRequest(
    OutputFeatureConfig Output,
    ModelStart Start,
    PlannedColumns Columns,
    List<InputPlan> Features,
    List<GraphInput> Inputs,
    List<string> Notes
)
{
    private const string Path = "output_features[0]";

    public GraphStart Graph => Start.Graph!;

    /// <summary>Whether the graph's batch size is fixed at 1.</summary>
    public bool IsRowByRow => Graph.Source.Model.Graph.Input.Any(input => input.Shape() is [1, ..]);

    /// <summary>Reports an error at a key of the output feature, and returns null.</summary>
    public PlannedObjective? Reject(string key, string message) =>
        Columns.Reading.Reject<PlannedObjective>(Path, key, message);

    /// <summary>Returns the output's column, which must have a value in every row; null when errors were reported.</summary>
    public PlannedColumn? FindTarget(FeatureType type) =>
        Columns.Find(Output.Column, type, Path) is { Missing: > 0 } sparse
            ? sparse.Reject<PlannedColumn>(
                "column",
                $"'{sparse.Name}' has missing values in {Plurals.Count(sparse.Missing, "row")}; import the dataset without those rows."
            )
            : Columns.Peek(Output.Column);

    /// <summary>Makes the graph's only input, a text, take a task's tokens and labels in training.</summary>
    public void Encode(TokenEncoding encoding)
    {
        var feature = Features.Single();
        var tokens = Inputs[0].Preprocessing!;
        var transform = (TokenTransform)feature.Transform with { Encoding = encoding };

        Features[0] = feature with { Transform = transform, Width = transform.Width };
        Inputs[0] = Inputs[0] with
        {
            Preprocessing = tokens with
            {
                Labels = tokens.Values with
                {
                    Name = ObjectiveGraph.LabelsInput,
                    Datatype = "INT64",
                },
                HasSeparateLabels =
                    encoding.Type is TokenEncoding.RerankingType or TokenEncoding.TextEmbeddingType,
            },
        };
    }
}
