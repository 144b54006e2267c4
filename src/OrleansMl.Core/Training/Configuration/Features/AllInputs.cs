using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Expands <c>input_features: all</c> to a list once the dataset is known.</summary>
internal static class AllInputs
{
    private const string Key = "input_features";
    private const int MaxListed = 20;

    /// <summary>Returns the configuration with explicit inputs, the chosen key, and notes for the user. An explicit list is left unchanged.</summary>
    public static (
        TrainingConfig Config,
        IReadOnlyList<ChosenKey> Chosen,
        IReadOnlyList<string> Notes
    ) List(
        TrainingConfig config,
        DatasetManifest dataset,
        DocumentParseContext reading,
        IReadOnlyDictionary<string, string>? inherited = null,
        IReadOnlyDictionary<string, FeatureType>? inheritedTypes = null
    )
    {
        if (config.InputsExcept is not { } except)
            return (config, [], []);
        for (var i = 0; i < except.Count; i++)
        {
            if (dataset.Schema.All(c => c.Name != except[i]))
                reading.ReportKey(
                    Key,
                    $"except[{i}]",
                    $"{dataset.Id} has no column '{except[i]}'{NearestName.Hint(except[i], [.. dataset.Schema.Select(c => c.Name)])}"
                );
        }

        var choices = Choose(config, dataset, except, inherited, inheritedTypes);
        var left = choices.Where(choice => choice.Type is null).ToList();
        if (left.Count == choices.Count)
        {
            reading.ReportKey(
                "",
                Key,
                $"no column of {dataset.Id} can be used as an input{(left.Count == 0 ? "." : $": {Named(left)}.")}"
            );
            return (config, [], []);
        }
        if (choices.Count - left.Count > InputsRule.MaxInputs)
        {
            reading.ReportKey(
                "",
                Key,
                $"{dataset.Id} has {choices.Count - left.Count:N0} usable input columns, but at most {InputsRule.MaxInputs:N0} are allowed; list the inputs explicitly, or exclude columns with 'except'."
            );
            return (config, [], []);
        }
        var (line, column) = config.Places.GetValueOrDefault(Key, (1, 1));
        var list = new SequenceNode(
            line,
            column,
            [.. choices.Where(choice => choice.Type is not null).Select(Feature)]
        );
        if (
            Declarations
                .Of(typeof(TrainingConfig))
                .Common.Single(key => key.Name == Key)
                .Rule.Read(list, Key, reading)
            is not InputsConfig inputs
        )
            return (config, [], []);
        return (
            config with
            {
                InputFeatures = inputs,
            },
            [new ChosenKey(Key, DocumentWriter.Flow(list))],
            [
                .. left.Count == 0 ? [] : (string[])[$"Excluded from the inputs: {Named(left)}."],
                .. Warn(config, choices, dataset),
            ]
        );

        DocumentNode Feature(ColumnChoice choice)
        {
            List<KeyValuePair<ScalarNode, DocumentNode>> keys = [Text("name", choice.Name)];
            if (choice.Name != choice.Column)
                keys.Add(Text("column", choice.Column));
            keys.Add(Text("type", $"{choice.Type}".ToLowerInvariant()));
            if (FindCycles(choice) is { } cycles)
            {
                var names = cycles.Select(cycle => Word($"{cycle}".ToLowerInvariant()));
                keys.Add(
                    new(
                        Word("preprocessing"),
                        new MappingNode(
                            line,
                            column,
                            [new(Word("cycles"), new SequenceNode(line, column, [.. names]))]
                        )
                    )
                );
            }
            return new MappingNode(line, column, keys);
        }

        // A warm start keeps the transform of its version, and a run of other defaults that of its checkpoints.
        IReadOnlyList<DateCycle>? FindCycles(ColumnChoice choice) =>
            choice.Type is FeatureType.Date
            && inherited?.ContainsKey(choice.Column) is not true
            && config.HasCurrentDefaults
                ? OrderingTimes.FindCycles(choice.Column, config, dataset)
                : null;

        ScalarNode Word(string text) => new(line, column, text, Quoted: false);

        KeyValuePair<ScalarNode, DocumentNode> Text(string key, string value) =>
            new(Word(key), new ScalarNode(line, column, value, Quoted: true));
    }

    private static IReadOnlyList<ColumnChoice> Choose(
        TrainingConfig config,
        DatasetManifest dataset,
        IReadOnlyList<string> except,
        IReadOnlyDictionary<string, string>? inherited,
        IReadOnlyDictionary<string, FeatureType>? inheritedTypes
    )
    {
        var reserved = config.Outputs.SelectMany(output => ModelOutputs.ReservedNames(output.Name));
        var choices = ColumnChooser.Choose(
            dataset,
            [
                .. except,
                .. OutcomeSource.FindColumns(dataset),
                .. config
                    .Outputs.SelectMany(output =>
                        new[] { output.Column, output.SampleWeight, output.Exposure }
                    )
                    .Append(config.Outcomes?.KnownAt)
                    .OfType<string>(),
            ],
            reserved,
            config.InputFeatures.Text
                || config.Encoders.Any(encoder => encoder.InputType() is FeatureType.Text),
            inherited,
            keepsConstantNumbers: config.Task is { IsUnsupervised: true },
            mayBeId: column => MayBeId(column, config, inherited)
        );
        if (inheritedTypes is not null)
            choices = [.. choices.Select(choice => Inherit(choice, dataset, inheritedTypes))];
        if (
            config.InputFeatures.KeepNgrams
            && config.InputFeatures.Encoders.Any(name =>
                config.FindEncoder(name)?.InputType() is FeatureType.Text
            )
        )
            choices = ColumnChooser.AddNgrams(choices, reserved);
        if (config.LearnsRepresentation)
            choices =
            [
                .. choices.Select(choice =>
                    choice.Type is null or FeatureType.Image
                        ? choice
                        : new ColumnChoice(
                            choice.Column,
                            null,
                            "is not an image column (representation learning supports only images)"
                        )
                ),
            ];
        return choices;
    }

    /// <summary>A warm start keeps the inputs of its version.</summary>
    private static bool MayBeId(
        DatasetColumn column,
        TrainingConfig config,
        IReadOnlyDictionary<string, string>? inherited
    ) =>
        inherited?.ContainsKey(column.Name)
        ?? (
            config is { CountsVocabularies: true, Task: not TableTask, Online: null }
            && !(config.KeepsNumericIds && column.Kind is ColumnKind.Integer)
        );

    private static IEnumerable<string> Warn(
        TrainingConfig config,
        IReadOnlyList<ColumnChoice> choices,
        DatasetManifest dataset
    )
    {
        var texts = ColumnChooser
            .Choose(dataset, [], [], takesRemarks: true)
            .Where(choice => choice.Type is FeatureType.Text);
        if (
            !config.LearnsRepresentation
            && choices
                .Where(choice => choice.Type is null)
                .IntersectBy(texts.Select(text => text.Column), choice => choice.Column)
                .ToList()
                is [_, ..] dropped
        )
            yield return $"Warning: the model ignores the free text in {Quoted(dropped)}. To use it, set input_features: {{ text: true }}, or list it with type: text. In C#, set UseText.";

        if (
            choices
                .Where(choice => choice.Type is FeatureType.Category)
                .IntersectBy(texts.Select(text => text.Column), choice => choice.Column)
                .ToList()
            is [_, ..] categories
        )
            yield return $"Warning: the model reads the free text in {Quoted(categories)} as categories, so it ignores any new text. To use it, set input_features: {{ text: true }}, or list it with type: text. In C#, set UseText.";

        if (
            choices
                .Where(choice =>
                    choice.Type is FeatureType.Number
                    && ColumnChooser.LooksLikeKey(dataset, choice.Column)
                )
                .ToList()
            is [_, ..] keys
        )
            yield return $"Warning: {Quoted(keys)} {(keys.Count == 1 ? "looks like an ID, but is" : "look like IDs, but are")} read as a number, so the model learns from their order. Exclude such a column with input_features: {{ except: [{keys[0].Column}] }}, or list it with type: category. In C#, use Ignore or a string.";

        static string Quoted(List<ColumnChoice> columns) =>
            string.Join(", ", columns.Take(MaxListed).Select(choice => $"'{choice.Column}'"));
    }

    /// <summary>Gives an input the type that it has in a warm start's version, if the column allows it.</summary>
    private static ColumnChoice Inherit(
        ColumnChoice choice,
        DatasetManifest dataset,
        IReadOnlyDictionary<string, FeatureType> types
    )
    {
        if (choice.Type is null || !types.TryGetValue(choice.Column, out var type))
            return choice;

        var kind = dataset.Schema.First(column => column.Name == choice.Column).Kind;
        var splits = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == choice.Column);
        var fitsValues = type switch
        {
            FeatureType.Binary => splits.All(BinaryCounts.Fits),
            FeatureType.Category => splits.Any(split => split.Values.Count > 0),
            _ => true,
        };
        return fitsValues && PlannedColumns.Kinds(type).Contains(kind)
            ? choice with
            {
                Type = type,
            }
            : choice;
    }

    private static string Named(List<ColumnChoice> left) =>
        string.Join(
            "; ",
            left.Take(MaxListed)
                .GroupBy(choice => choice.Reason)
                .Select(reason =>
                    $"{string.Join(", ", reason.Select(choice => $"'{choice.Column}'"))}{(reason.Count() == 1 ? ", which" : ", each of which")} {reason.Key}"
                )
        ) + (left.Count > MaxListed ? $"; and {left.Count - MaxListed} more" : "");
}
