using System.Globalization;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>
/// Generates a ready-to-train configuration for a dataset and its targets. Lists each column's type and summary, excluded columns with reasons,
/// and the values that unset keys resolve to.
/// </summary>
public static class TrainingTemplate
{
    /// <param name="targets">Columns to predict, one or more.</param>
    /// <param name="encoders">The encoders of the image-file and free-text columns.</param>
    /// <exception cref="InvalidInputException">A target column is missing or cannot be predicted.</exception>
    public static string Write(
        DatasetManifest dataset,
        IReadOnlyList<string> targets,
        IReadOnlyList<EncoderFile>? encoders = null
    )
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(targets);
        var statistics = dataset.Statistics.FirstOrDefault(s => s.Split == "train");
        var outputs = TargetChooser.Choose(dataset, targets);
        var reserved = outputs.SelectMany(o => ModelOutputs.ReservedNames(o.Name));
        var choices = ColumnChooser.Suggest(dataset, targets, reserved);
        var files = encoders ?? [];
        // An encoder may not know the texts' language, and reads only the start of a long text.
        if (files.Any(file => file.InputType() is FeatureType.Text))
            choices = ColumnChooser.AddNgrams(choices, reserved);

        var text = new StringBuilder();
        Line(
            $"# Trains a model to predict {string.Join(" and ", outputs.Select(o => $"'{o.Column}'"))} from the other columns of {dataset.Id}, which has {Count(statistics?.Rows ?? 0)} training rows."
        );
        Line("# Dry run: oml train FILE --check. Train: oml train FILE --follow");
        Line($"model: {ModelName(dataset.Id.Name, outputs[0].Name)}");
        Line($"dataset: {Scalar(dataset.Id.Name)}");
        Line("input_features:");
        foreach (var choice in choices.Where(choice => choice.Type is not null))
            Feature(
                choice.Name,
                choice.Column,
                choice.Type!.Value,
                choice.Reason,
                EncoderOf(choice)
            );
        foreach (var choice in choices.Where(choice => choice.Type is null))
            Line($"  # excluded: '{choice.Column}' {choice.Reason}");
        Line("output_features:");
        foreach (var output in outputs)
            Feature(
                output.Name,
                output.Column,
                output.Type,
                output.Type is FeatureType.Category
                    && Find(output.Column).Kind is ColumnKind.Integer
                        ? "type: number is better if the values are quantities"
                    : statistics?.Columns.FirstOrDefault(s => s.Column == output.Column)
                        is { } column
                    && Find(output.Column).Kind is ColumnKind.Text
                    && TagTexts.IsIn(column)
                        ? "type: tags is better if each listed item is a separate label"
                    : ""
            );
        var yaml = text.ToString();
        // Plan now to report the same errors that training would.
        var config = TrainingConfigParser.Parse(yaml) with { Encoders = files };
        TrainingPlanner.Plan(config, dataset);
        return yaml + Chosen(config, dataset);

        void Line(string line) => text.Append(ColumnSummary.Line(line)).Append('\n');

        void Feature(
            string name,
            string column,
            FeatureType type,
            string remark,
            string encoder = ""
        )
        {
            var source = name == column ? "" : $"column: {Scalar(column, quoted: true)}, ";
            var values =
                type is FeatureType.Text
                    ? "free text"
                    : ColumnSummary.Of(
                        Find(column),
                        statistics?.Columns.FirstOrDefault(s => s.Column == column)
                    );
            // Omit notes that only repeat the summary's distinct-value count.
            var more = remark.Contains(';') || remark.StartsWith("type", StringComparison.Ordinal);
            Line(
                $"  - {{ name: {Scalar(name)}, {source}type: {$"{type}".ToLowerInvariant()}{encoder} }} # {values}{(more ? $" ({remark})" : "")}"
            );
        }

        string EncoderOf(ColumnChoice choice) =>
            choices.First(first => first.Column == choice.Column) == choice
            && Find(choice.Column).Kind is not ColumnKind.Image
            && files.FirstOrDefault(file => file.InputType() == choice.Type) is { } file
                ? $", encoder: {{ type: pretrained, model: {Scalar(file.Encoder.Reference, quoted: true)} }}"
                : "";

        DatasetColumn Find(string column) => dataset.Schema.First(c => c.Name == column);
    }

    /// <summary>Writes the automatically chosen values as a comment, since explicit values would not adapt as the data grows.</summary>
    private static string Chosen(TrainingConfig config, DatasetManifest dataset)
    {
        string[] written = ["model:", "dataset:", "input_features:", "output_features:"];
        var text = new StringBuilder();
        var isOpen = false;
        foreach (var line in CompletedConfiguration.Write(config, dataset).Split('\n'))
        {
            if (line.Length > 0 && !char.IsWhiteSpace(line[0]))
                isOpen = !written.Any(key => line.StartsWith(key, StringComparison.Ordinal));
            if (isOpen && line.Length > 0)
                text.Append("# ").Append(line).Append('\n');
        }
        return text.Length == 0
            ? ""
            : $"# All other settings are chosen automatically. For this dataset they are:\n{text}";
    }

    internal static string ModelName(string dataset, string target)
    {
        var name = $"{dataset}-{target.ToLowerInvariant().Trim('_')}";
        return name.Length <= ResourceName.MaxLength ? name : name[..ResourceName.MaxLength];
    }

    private static string Scalar(string text, bool quoted = false) =>
        DocumentWriter.Flow(new ScalarNode(1, 1, text, quoted || !IsPlain(text)));

    private static bool IsPlain(string text) => new ScalarNode(1, 1, text, Quoted: false).IsText;

    private static string Count(long value) => value.ToString("N0", CultureInfo.InvariantCulture);
}
