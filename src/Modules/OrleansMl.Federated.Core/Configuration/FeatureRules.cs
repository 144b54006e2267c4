using System.Text.Json;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Validates the features that a job starts from.</summary>
internal static class FeatureRules
{
    private const int MaxClasses = 1_000;

    /// <summary>The plan travels in a task's document, which holds 256 KiB.</summary>
    private const int MaxPlanBytes = 200_000;

    /// <summary>Checks the declarations, without which no statistics can be planned.</summary>
    public static IEnumerable<FederatedProblem> Find(TableFeatures features)
    {
        foreach (var (index, input) in features.Inputs.Index())
            if (FindProblem(input) is { } problem)
                yield return new(
                    $"model.input_features[{index}]",
                    $"for '{input.Name}', {problem}"
                );

        if (features.Outputs is not [var output])
        {
            yield return new(
                "model.output_features",
                $"a job that lists its features needs exactly one output, got {features.Outputs.Count}."
            );
            yield break;
        }

        if (FindProblem(output) is { } wrong)
            yield return new("model.output_features[0]", $"for '{output.Name}', {wrong}");

        var all = features
            .Inputs.Select(input => (input.Name, Column: input.Column ?? input.Name))
            .Append((output.Name, Column: output.Column ?? output.Name))
            .ToList();
        if (
            (
                Repeated(all.Select(each => each.Name)) ?? Repeated(all.Select(each => each.Column))
            ) is
            { } name
        )
            yield return new(
                "model.input_features",
                $"'{name}' is listed twice among the inputs and the output."
            );
    }

    /// <summary>Checks the size of the model that valid declarations give.</summary>
    public static IEnumerable<FederatedProblem> FindExcess(FederatedSpec spec)
    {
        if (TableFeatures.Of(spec.Model) is not { } features)
            yield break;

        var plan = DeclaredModels.PlanLargest(features);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(PlanFile.Write(plan)).Length;
        if (bytes > MaxPlanBytes)
            yield return new(
                "model.input_features",
                $"the features and their values take {bytes:N0} bytes, and the limit is {MaxPlanBytes:N0}. List fewer values, or hash them with 'type: text'."
            );
        if (PlanSignature.FindRepeatedName(plan) is { } name)
            yield return new("model.input_features", $"an input and an output are named '{name}'.");
        if (Newton.VariantOf(spec) is not { } variant)
            yield break;

        if (features.Hidden.Count > 0)
            yield return new(
                "model.hidden",
                $"the strategy {Newton.Type} trains no hidden layers; remove one of the two settings."
            );
        else if (new NewtonLayout(plan, variant).FindExcess() is { } excess)
            yield return new(
                "model.input_features",
                $"the model is too large for the strategy {Newton.Type}: {excess}. List fewer values or texts, or set 'strategy.type: adaptive'."
            );
    }

    /// <summary>Rejects the declarations of a table in a job that starts from a version or a configuration.</summary>
    public static IEnumerable<FederatedProblem> FindMisplaced(ModelContent model)
    {
        const string OnlyFeatures =
            "only applies to a job that lists the features of a table and has no 'config'; remove it.";
        if (model.Hidden.Count > 0)
            yield return new("model.hidden", OnlyFeatures);
        foreach (var (index, input) in model.Inputs.Index())
            if (input.Type is FeatureType.Number or FeatureType.Category or FeatureType.Binary)
                yield return new(
                    $"model.input_features[{index}].type",
                    $"this type {OnlyFeatures}"
                );
        foreach (var (index, output) in model.Outputs.Index())
            if (output is not { Min: null, Max: null })
                yield return new($"model.output_features[{index}]", $"a range {OnlyFeatures}");
    }

    private static string? FindProblem(DeclaredInput input) =>
        input switch
        {
            _ when ColumnNames.Normalize(input.Name) != input.Name =>
                "expected a name of 1 to 64 ASCII letters, digits and '_', beginning with a letter or '_'. Put the column's own name into 'column'.",
            { Shape.Count: > 0 } or { Type: FeatureType.Image or FeatureType.Vector } =>
                "expected the type number, category, binary or text, without a shape. For images and vectors, start from a version.",
            { Type: FeatureType.Number } => FindRangeProblem(input.Min, input.Max),
            { Type: FeatureType.Category, Values: { } values } => FindRepeatedValue(values),
            { Type: FeatureType.Category } =>
                "expected the category's 'values', because discovering them would reveal single examples. To hash unknown values, use 'type: text'.",
            { Type: FeatureType.Binary or FeatureType.Text } => null,
            _ => "expected the type number, category, binary or text.",
        };

    private static string? FindProblem(DeclaredOutput output) =>
        output switch
        {
            { Type: FeatureType.Number } => FindRangeProblem(output.Min, output.Max),
            { Type: FeatureType.Category, Classes.Count: >= 2 and <= MaxClasses } =>
                FindRepeatedValue(output.Classes),
            { Type: FeatureType.Category } =>
                $"expected 2 to {MaxClasses:N0} 'classes', got {output.Classes.Count:N0}.",
            { Type: FeatureType.Binary } => null,
            _ => "expected the type number, category or binary.",
        };

    private static string? FindRangeProblem(double? min, double? max) =>
        min < max
            ? null
            : $"expected a number's 'min' and a higher 'max', got {(object?)min ?? "none"} and {(object?)max ?? "none"}. Devices count its values in that range, and a value outside it counts as the nearest end.";

    private static string? FindRepeatedValue(IEnumerable<string> values) =>
        Repeated(values.Select(MeasurementPlans.Normalize).Append("")) switch
        {
            null => null,
            "" => "a value is blank. Missing values need not be listed.",
            var value => $"the value '{value}' is listed twice.",
        };

    private static string? Repeated(IEnumerable<string> names) =>
        names.CountBy(name => name).FirstOrDefault(count => count.Value > 1).Key;
}
