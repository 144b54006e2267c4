using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Retraining.Core;

/// <summary>Derives the training configurations of a cycle from that of the champion.</summary>
public static class CycleConfigs
{
    private const string Inputs = "input_features";

    // The other keys describe a first training. An update takes its model from its start version.
    private static readonly string[] UpdateKeys =
    [
        Inputs,
        "output_features",
        "compute",
        "row_class",
    ];

    // The stored rows have their features and only mature labels, and the flow decides on the promotion.
    private static readonly string[] RemovedKeys =
    [
        "name",
        "features",
        "time",
        "outcomes",
        "promotion",
        "rows",
        "open_rows",
        "replay",
        "consolidation",
        "distillation",
        "refit",
    ];

    /// <summary>Returns the configuration that learns the rows which were added since a version's training.</summary>
    /// <param name="open">The open rows, or null. With them, the update needs no added rows.</param>
    public static string OfUpdate(
        RetrainedTask champion,
        DatasetManifest rows,
        ModelVersionId start,
        DatasetVersionId? open = null
    )
    {
        var root = Keep(Read(champion.Config.Source), UpdateKeys.Contains);
        if (open is not null)
            root = (MappingNode)DocumentWriter.Put(root, "open_rows", Text($"{open}"));
        return Write(
            root,
            champion,
            rows,
            [],
            ("start_from", Text($"{start}")),
            ("rows", Word("new"))
        );
    }

    /// <summary>Returns the configuration that repeats the first training on other rows.</summary>
    /// <param name="first">The first training's configuration.</param>
    /// <param name="refits">Whether the held-out rows are learned too.</param>
    /// <param name="candidates">The columns that may be inputs besides the champion's, to which all features are added; null for none.</param>
    public static string OfTraining(
        RetrainedTask champion,
        DatasetManifest rows,
        string first,
        bool refits,
        IReadOnlyList<string>? candidates = null
    )
    {
        var model = champion.Version.Id.Name;
        var config = StoredConfigs.Find(first);
        var isFineTuned = config?.StartFrom is { } start && start.Model.Split('@')[0] != model;
        var root = Keep(Read(first), key =>
            !RemovedKeys.Contains(key)
            && (key != "start_from" || isFineTuned)
            && (key != "cross_validation" || !refits)
        );
        List<string> further =
        [
            .. rows
                .Schema.Where(column =>
                    candidates is not null
                    && (column.Feature is not null || candidates.Contains(column.Name))
                )
                .Select(column => column.Name)
                .Except(config?.InputsExcept ?? []),
        ];
        if (
            config?.Time is { } time
            && rows.Schema.Any(column => column.Name == time)
            && rows.Schema.Any(column =>
                further.Contains(column.Name) && (column.Feature is not null || column.Name == time)
            )
        )
            root = (MappingNode)DocumentWriter.Put(root, "time", Text(time));

        return refits
            ? Write(root, champion, rows, further, ("refit", Word("true")))
            : Write(root, champion, rows, further);
    }

    /// <summary>Returns a configuration with another start version, or with none.</summary>
    public static string WithStart(string config, ModelVersionId? start)
    {
        var root = Keep(Read(config), key => key != "start_from");
        return Write(root, start is null ? [] : [("start_from", Text($"{start}"))]);
    }

    /// <summary>Returns the configuration of a constant with the champion's inputs and outputs: one tree whose rows are too few to be split.</summary>
    public static string OfConstant(RetrainedTask champion, DatasetManifest rows) =>
        Write(
            Keep(Read(champion.Config.Source), UpdateKeys.Contains),
            champion,
            rows,
            [],
            ("model_type", Word("trees")),
            ("trees", Read("num_iterations: 1\nmin_data_in_leaf: 1000000000")),
            ("refit", Word("true"))
        );

    /// <summary>Returns the champion's own configuration for a later version of its dataset.</summary>
    /// <param name="start">The version to which the new rows are added; null to train from scratch.</param>
    public static string OfEvents(TopicTask champion, DatasetVersionId rows, ModelVersionId? start)
    {
        var root = Keep(Read(champion.Config.Source), key =>
            key is not ("name" or "promotion" or "start_from" or "rows")
        );
        (string, DocumentNode)[] update = [("start_from", Text($"{start}")), ("rows", Word("new"))];
        return Write(
            root,
            [
                ("model", Text(champion.Version.Id.Name)),
                ("dataset", Text($"{rows}")),
                .. start is null ? [] : update,
            ]
        );
    }

    private static string Write(
        MappingNode root,
        RetrainedTask champion,
        DatasetManifest rows,
        List<string> further,
        params (string Key, DocumentNode Value)[] own
    )
    {
        List<(string Key, DocumentNode Value)> entries =
        [
            ("model", Text(champion.Version.Id.Name)),
            ("dataset", Text($"{rows.Id}")),
            .. own,
        ];

        // Features are read as of the time, and as an input it gives only its cycles.
        var data = champion.Version.Lineage.Data;
        if (
            (data?.Time ?? champion.Config.CrossValidation?.Time) is { } time
            && (
                champion.Inputs.Contains(time)
                || data?.Inputs.Any(input => input.Feature is not null) is true
            )
        )
            entries.Add(("time", Text(time)));

        // Training may choose only among the columns that callers send.
        if (root.Find(Inputs) is { } chosen and not SequenceNode)
        {
            var unused = rows
                .Schema.Select(column => column.Name)
                .Except([.. champion.Inputs, .. further, champion.Label]);
            var except = new SequenceNode(1, 1, [.. unused.Select(Text)]);
            entries.Add((Inputs, DocumentWriter.Put(chosen, "except", except)));
        }

        return Write(root, entries);
    }

    private static string Write(
        MappingNode root,
        IEnumerable<(string Key, DocumentNode Value)> entries
    ) =>
        DocumentWriter.Write(
            entries.Aggregate(root, (document, entry) =>
                (MappingNode)DocumentWriter.Put(document, entry.Key, entry.Value)
            )
        );

    private static MappingNode Keep(MappingNode root, Func<string, bool> keeps) =>
        root with
        {
            Entries = [.. root.Entries.Where(entry => keeps(entry.Key.Text))],
        };

    private static ScalarNode Word(string text) => new(1, 1, text, Quoted: false);

    private static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);

    private static MappingNode Read(string yaml)
    {
        var limits = TrainingConfigLimits.Default;
        return (MappingNode)DocumentReader.Read(yaml, limits, new DocumentParseContext(limits))!;
    }
}
