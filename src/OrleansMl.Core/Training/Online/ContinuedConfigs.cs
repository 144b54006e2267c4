using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Online;

/// <summary>Derives the configuration with which an online run continues from another version of its model.</summary>
internal static class ContinuedConfigs
{
    private static readonly string[] InputKeys = ["input_features", "combiner", "features", "time"];

    /// <summary>
    /// Lists the configurations to try. The version's own inputs and outputs come first, but they may have a setting that online learning
    /// rejects, such as a tuned threshold.
    /// </summary>
    public static IEnumerable<string> List(TrainingRunSpec run, ModelVersionSnapshot version)
    {
        var submitted = Read(run.SubmittedConfig ?? run.Config);
        var dataset = version.Lineage.Data?.Source
            ?? version.Lineage.Dataset
            ?? run.Data?.Source
            ?? run.Dataset;
        var own = Put(
            Without(submitted, ["start_from"]),
            "start_from.model",
            Text($"{version.Id}")
        );
        own = Put(own, "dataset", Text($"{dataset}"));
        if ((submitted.Find("start_from") as MappingNode)?.Find("rates") is { } rates)
            own = Put(own, "start_from.rates", rates);

        if (TrainedVersion.Of(version).Config is { Source: var yaml })
        {
            yield return Merge(own, Read(yaml), [.. InputKeys, "output_features"]);
            yield return Merge(own, Read(yaml), InputKeys);
        }
        yield return DocumentWriter.Write(own);
    }

    /// <summary>Describes what a plan would lose of its start version; null if it begins with the same predictions.</summary>
    public static string? FindLoss(TrainingPlan plan, ModelVersionSnapshot version)
    {
        var (start, weights, _) = plan.Continuation!;
        if (SignatureChanges.Find(version.Signature, PlanSignature.Of(plan.Model)) is { } change)
            return $"The run's model {change}.";
        if (
            plan.Model.Heads.FirstOrDefault(head => !weights.Heads.Contains(head.Name)) is
            { } untrained
        )
            return $"Its weights for the output '{untrained.Name}' do not fit the run's network.";

        return
            start.Plan.Inputs.FirstOrDefault(input =>
                !weights.Inputs.Contains(input.Name) && !IsConstant(input)
            )
                is { } lost
            ? $"Its weights for the input '{lost.Column}' do not fit the run's network."
            : null;
    }

    private static bool IsConstant(InputPlan input) =>
        input.Transform
            is NumberTransform { Scale: double.PositiveInfinity }
                or DateTransform { Scale: double.PositiveInfinity };

    private static string Merge(MappingNode own, MappingNode other, string[] keys) =>
        DocumentWriter.Write(
            own with
            {
                Entries =
                [
                    .. Without(own, keys).Entries,
                    .. other.Entries.Where(entry => keys.Contains(entry.Key.Text)),
                ],
            }
        );

    private static MappingNode Without(MappingNode root, string[] keys) =>
        root with
        {
            Entries = [.. root.Entries.Where(entry => !keys.Contains(entry.Key.Text))],
        };

    private static MappingNode Put(MappingNode root, string path, DocumentNode value) =>
        (MappingNode)DocumentWriter.Put(root, path, value);

    private static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);

    private static MappingNode Read(string yaml)
    {
        var limits = TrainingConfigLimits.Default;
        return (MappingNode)DocumentReader.Read(yaml, limits, new DocumentParseContext(limits))!;
    }
}
