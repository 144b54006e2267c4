using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Core.Tables;

/// <summary>What a job's features add to its start version.</summary>
/// <param name="Inputs">The names of the new inputs.</param>
/// <param name="Values">The number of new values, by the name of a category that has some.</param>
[GenerateSerializer, Immutable]
[Alias("oml.AddedFeatures")]
public sealed record AddedFeatures(
    [property: Id(0)] IReadOnlyList<string> Inputs,
    [property: Id(1)] IReadOnlyDictionary<string, int> Values
)
{
    public static AddedFeatures None { get; } = new([], new Dictionary<string, int>());

    /// <summary>Compares a job's features with its start.</summary>
    /// <param name="plan">The start's plan as the job trains it, or null if it has none.</param>
    /// <exception cref="InvalidInputException">The version cannot grow in this way.</exception>
    public static AddedFeatures Find(ModelVersionId start, ModelPlan? plan, TableFeatures features)
    {
        if (plan is not { Heads: [var head] } || ModelGrowth.FirstLayerOf(plan) is null)
            throw new InvalidInputException(
                $"model.input_features: only a linear model or a dense network with one output can get new features, and {start} is neither. Remove this setting, or 'start'."
            );
        List<int> hidden = [.. plan.Combiner.OfType<LinearLayer>().Select(layer => layer.Outputs)];
        if (features.Hidden.Count > 0 && !features.Hidden.SequenceEqual(hidden))
            throw new InvalidInputException(
                $"model.hidden: expected the layers of {start}, which are [{string.Join(", ", hidden)}], got [{string.Join(", ", features.Hidden)}]. Remove this setting, or 'start'."
            );
        if (!IsSame(features.Outputs[0], head))
            throw new InvalidInputException(
                $"model.output_features: expected the output of {start}, which is '{head.Name}' ({(head.Classes.Count > 0 ? string.Join(", ", head.Classes) : NameOf(head.Type))}). Another target or class needs a new model: remove 'start', and set 'register_as'."
            );

        List<string> inputs = [];
        Dictionary<string, int> values = [];
        foreach (var declared in features.Inputs)
        {
            var column = declared.Column ?? declared.Name;
            var known = plan.Inputs.FirstOrDefault(input =>
                input.Name == declared.Name || input.Column == column
            );
            if (declared.Name == head.Name || column == head.Column)
                throw Reject($"'{declared.Name}' is the target of {start}.");
            if (known is null)
            {
                inputs.Add(declared.Name);
                continue;
            }
            if (
                (known.Name, known.Column) != (declared.Name, column)
                || !HasType(known, declared.Type)
            )
                throw Reject(
                    $"'{declared.Name}' differs in its name, column or type from the input '{known.Name}' of {start}. Apps still send that input, so declare it as before, or leave it out."
                );

            var added = ModelGrowth.FindNewValues(known, declared.Values ?? []).Count;
            if (added == 0)
                continue;
            if (
                known
                is not {
                    Encoder: [OneHotLayer],
                    Transform: CategoryTransform { FromInteger: false }
                }
            )
                throw Reject(
                    $"{start} embeds '{known.Name}' or reads it as an integer, so it cannot get new values. Leave it out."
                );
            values[known.Name] = added;
        }
        return new(inputs, values);

        static InvalidInputException Reject(string problem) =>
            new($"model.input_features: {problem}");
    }

    /// <summary>Rejects a new input that hardly any app collects yet. Its weights would fit and reveal a few people, and no evaluation would notice.</summary>
    /// <exception cref="InvalidInputException">The statistics show only missing values for a new input.</exception>
    public void RequireDevices(TableFeatures features, FederatedStatistics? statistics)
    {
        // With privacy, the noise hides both the counts and those people.
        if (statistics is not { CountMargin: 0, Examples: > 0 })
            return;

        var rare = features.Inputs.FirstOrDefault(input =>
            Inputs.Contains(input.Name)
            && statistics.Columns.Any(each =>
                each.Column.Name == (input.Column ?? input.Name)
                && each.Missing >= statistics.Examples
            )
        );
        if (rare is not null)
            throw new InvalidInputException(
                $"model.input_features: the statistics do not show {Disclosure.MinDevices} devices that have the new input '{rare.Name}', so a few people would decide its weights. Check its name. Otherwise submit a new job without it, with a larger cohort.size, or once more apps collect it."
            );
    }

    /// <summary>Returns the sentence that says what is new, if anything is.</summary>
    public IEnumerable<string> Describe()
    {
        List<string> parts =
        [
            .. Inputs.Select(name => $"the input '{name}'"),
            .. Values.Select(each => $"{Plurals.Count(each.Value, "value")} of '{each.Key}'"),
        ];
        return parts.Count == 0 ? [] : [$"The model has grown by {string.Join(", ", parts)}."];
    }

    private static string NameOf(FeatureType type) =>
        type is FeatureType.Binary ? "binary" : "a number";

    private static bool IsSame(DeclaredOutput output, HeadPlan head) =>
        (output.Name, output.Column ?? output.Name, output.Type)
            == (head.Name, head.Column, head.Type)
        && (
            output.Type is not FeatureType.Category
            || output
                .Classes.Select(MeasurementPlans.Normalize)
                .ToHashSet(StringComparer.Ordinal)
                .SetEquals(head.Classes.Select(MeasurementPlans.Normalize))
        );

    private static bool HasType(InputPlan input, FeatureType type) =>
        (type, input.Transform)
            is
                (FeatureType.Number or FeatureType.Binary, NumberTransform or BinaryTransform)
                or
                (FeatureType.Category, CategoryTransform)
                or
                (FeatureType.Text, TextTransform);
}
