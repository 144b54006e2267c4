using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Features;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Derives the configuration of a backtest's first training.</summary>
internal static class BacktestConfigs
{
    private const string Inputs = "input_features";

    // A backtest runs on one slot, and registers nothing.
    private static readonly string[] RemovedKeys = ["promotion", "row_class", "workers"];

    /// <summary>Returns the configuration that predicts a column with default settings.</summary>
    /// <exception cref="InvalidInputException">The column is missing, or cannot be predicted.</exception>
    public static TrainingConfig OfTarget(
        DatasetManifest table,
        string target,
        IReadOnlyList<string> except
    )
    {
        var (column, name, type) = TargetChooser.Choose(table, [target])[0];
        DocumentNode output = Mapping(
            ("name", Text(name)),
            ("column", Text(column)),
            ("type", Text(Declarations.Write($"{type}")))
        );
        return Parse(
            Mapping(
                ("model", Text(TrainingTemplate.ModelName(table.Id.Name, name))),
                ("dataset", Text($"{table.Id}")),
                (Inputs, except.Count == 0 ? Text("all") : Mapping(("except", Texts(except)))),
                ("output_features", new SequenceNode(1, 1, [output])),
                ("model_type", Text("auto"))
            )
        );
    }

    /// <summary>Returns a configuration that trains from scratch on a table, and names the columns of its two times.</summary>
    /// <exception cref="InvalidInputException">A cycle could not update such a model, or a time column is missing.</exception>
    public static TrainingConfig ForTable(
        TrainingConfig config,
        DatasetManifest table,
        BacktestDocument document
    )
    {
        if (config.StartFrom?.Model.Split('@')[0] == config.Model)
            config = TrainingConfigParser.Parse(FirstTraining.Of(config));
        if (FindObstacle(config) is { } obstacle)
            throw new InvalidInputException(
                $"A backtest needs a classifier or a regression that is trained from scratch on a table, but '{config.Model}' {obstacle}."
            );

        var known = document.KnownAt ?? (document.Delay is null ? config.Outcomes?.KnownAt : null);
        if (known is not null)
            FeatureColumns.Date($"{table.Id}", table.Schema, known);
        var time = document.Time ?? FindTime(config, table, known);
        FeatureColumns.Date($"{table.Id}", table.Schema, time);
        if (time == known)
            throw new InvalidInputException(
                $"known_at: expected another column than the time, got '{known}'. Omit it if labels are known at once."
            );

        var root = Without(Read(config.Source), RemovedKeys);
        root = Put(Put(root, "dataset", Text($"{table.Id}")), "time", Text(time));
        if (config.Outcomes?.KnownAt is { } replaced && replaced != known)
            root = RemoveKnownAt(root, config, table, replaced);
        if (document.Rule is { } rule)
            root = RemoveRule(root, config, table, rule);
        var derived = Parse(known is null ? root : Put(root, "outcomes.known_at", Text(known)));

        // Errors must name the lines that the user wrote.
        return derived with
        {
            Places = derived.Places.ToDictionary(
                key => key.Key,
                key => config.Places.GetValueOrDefault(key.Key, key.Value)
            ),
        };
    }

    private static string? FindObstacle(TrainingConfig config) =>
        config switch
        {
            {
                Outputs: not [
                    { Type: FeatureType.Binary or FeatureType.Category or FeatureType.Number },
                ]
            } => "predicts several outputs, or neither a class nor a number",
            { Privacy: not null } => "is trained with differential privacy",
            { Online: not null } => "learns from a topic",
            { StartFrom: { } start } =>
                $"starts from '{start.Model}', which may have learned the table's later rows",
            _ => null,
        };

    private static string FindTime(TrainingConfig config, DatasetManifest table, string? known)
    {
        var dates = table
            .Schema.Where(column => column.Kind is ColumnKind.Date && column.Name != known)
            .Select(column => $"'{column.Name}'")
            .ToList();
        return MatureLabels.TimeOf(config with { Outcomes = new() { KnownAt = known } }, table)
            ?? throw new InvalidInputException(
                dates.Count == 0
                    ? $"time: a backtest needs the time of each row's prediction, but {table.Id} has no date column for it. Import one with --column NAME=date."
                    : $"time: name the column with the time of each row's prediction. The date columns of {table.Id} are {string.Join(", ", dates.Take(10))}."
            );
    }

    // The column still reveals the label, so it must not become an input.
    private static MappingNode RemoveKnownAt(
        MappingNode root,
        TrainingConfig config,
        DatasetManifest table,
        string column
    )
    {
        root = Put(root, "outcomes", Without((MappingNode)root.Find("outcomes")!, ["known_at"]));
        return config.InputsExcept is { } except && table.Schema.Any(each => each.Name == column)
            ? Put(root, $"{Inputs}.except", Texts(except.Union([column])))
            : root;
    }

    // The rule is the model's rival, and so no input unless the configuration lists it.
    private static MappingNode RemoveRule(
        MappingNode root,
        TrainingConfig config,
        DatasetManifest table,
        string column
    )
    {
        List<string> names = [.. table.Schema.Select(each => each.Name)];
        if (!names.Contains(column))
            throw new InvalidInputException(
                $"rule: {table.Id} has no column '{column}'{NearestName.Hint(column, names)}"
            );
        if (column == config.Outputs[0].Column)
            throw new InvalidInputException(
                $"rule: expected another column than the label '{column}'."
            );

        return Parse(root).InputsExcept is { } except
            ? Put(
                root,
                Inputs,
                Put(
                    root.Find(Inputs) as MappingNode ?? Mapping(),
                    "except",
                    Texts(except.Union([column]))
                )
            )
            : root;
    }

    private static MappingNode Put(MappingNode root, string path, DocumentNode value) =>
        (MappingNode)DocumentWriter.Put(root, path, value);

    private static MappingNode Without(MappingNode mapping, string[] keys) =>
        mapping with
        {
            Entries = [.. mapping.Entries.Where(entry => !keys.Contains(entry.Key.Text))],
        };

    private static MappingNode Mapping(params (string Key, DocumentNode Value)[] entries) =>
        new(1, 1, [.. entries.Select(entry => KeyValuePair.Create(Text(entry.Key), entry.Value))]);

    private static SequenceNode Texts(IEnumerable<string> texts) =>
        new(1, 1, [.. texts.Select(Text)]);

    private static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);

    private static MappingNode Read(string yaml)
    {
        var limits = TrainingConfigLimits.Default;
        return (MappingNode)DocumentReader.Read(yaml, limits, new DocumentParseContext(limits))!;
    }

    private static TrainingConfig Parse(MappingNode root) =>
        TrainingConfigParser.Parse(DocumentWriter.Write(root));
}
